package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the owner of a broken cluster is told, on nodes in this JVM. */
class FailureCausesIT {

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = Tool.embedded();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private void upWithTopic() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create t --timeout 1m").done();
  }

  private Screen onTerminal(String line) throws IOException {
    return new Screen(
        Map.of("XDG_STATE_HOME", mqctl.state().toString()), mqctl.launcher(), line.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
              kill n1 n2;  n1, n2 are down.
              pause n1 n2; n1, n2 are paused.
              fault add drop --rate 100% --from all; These faults are active: drop.
          isolate all; The network is partitioned: n
          """)
  void without_a_majority_each_failure_names_the_cause(String fault, String cause) {
    mqctl.run("cluster up -n 3").done();
    mqctl.run("topic create t --timeout 1m").done();
    mqctl.run(fault).done();
    Waits.waitFor("the loss of the leader").until(() -> mqctl.run("explain").status() == 3);

    for (String line :
        List.of("put t a --timeout 300ms", "get t --timeout 300ms", "wait leader 300ms")) {
      // A slow node may hide the cause from the brief look after a failure, or may not
      // have stepped down yet.
      Tool.Ended ended =
          Waits.waitFor("the cause of " + line)
              .until(
                  () -> mqctl.run(line),
                  it -> it.status() == 0 || (it.status() == 3 && it.err().contains(cause)));
      assertEquals(3, ended.status(), ended.toString());
      assertFalse(ended.err().contains("http") || ended.err().contains("Waiting"), ended.err());
    }
  }

  @Test
  void the_last_node_that_runs_cannot_become_the_leader() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("pause n1 n2").done();

    Tool.Ended hopeless = mqctl.run("explain");

    assertEquals(3, hopeless.status(), hopeless.toString());
    assertTrue(
        hopeless.out().startsWith("No leader is possible: a majority is 2 of 3 voters, and 1"),
        hopeless.toString());
  }

  @Test
  void a_put_that_has_reached_the_leader_may_be_stored_and_one_that_has_not_is_not() {
    upWithTopic();

    // The first put opens a session, which a leader without a majority cannot do.
    Tool.Ended reached = mqctl.run("put t a\nisolate all\nput t b --timeout 3s\n", "repl");
    Tool.Ended unsent = mqctl.run("put t c --timeout 300ms");

    assertEquals(5, reached.status(), reached.toString());
    assertTrue(reached.err().contains("may still be stored"), reached.toString());
    assertEquals(3, unsent.status(), unsent.toString());
    assertTrue(unsent.err().contains("nothing was stored"), unsent.toString());
    assertEquals("Healed the partition n1 | n2 | n3.", mqctl.run("heal").err().strip());
    assertEquals("a\nb", mqctl.run("get t -n 9 --timeout 1m").done());
  }

  @Test
  void ctrl_c_before_a_put_is_sent_says_that_nothing_was_stored() throws Exception {
    upWithTopic();
    mqctl.run("isolate n1").done();

    try (Screen screen = onTerminal("put t a --timeout 5m")) {
      screen.await("Waiting for the leader.");
      assertInterruptSays(screen, "interrupted; nothing was stored.");
    }

    mqctl.run("heal").done();
    assertEquals(1, mqctl.run("get t --timeout 1m").status());
  }

  @Test
  void ctrl_c_after_the_leader_has_a_put_says_that_it_may_be_stored() throws Exception {
    upWithTopic();

    try (Screen screen = onTerminal("put t - --timeout 5m")) {
      screen.type("first\n");
      Waits.waitFor("the first message").until(() -> mqctl.run("peek t").status() == 0);
      mqctl.run("isolate n1").done();
      screen.type("second\n");
      Waits.waitFor("the second message in the leader's log")
          .until(() -> mqctl.run("entries n1").done().contains("second"));
      assertInterruptSays(screen, "were not confirmed, and some may still be stored.");
    }

    mqctl.run("heal").done();
    assertEquals("first\nsecond", mqctl.run("get t -n 9 --timeout 1m").done());
  }

  private static void assertInterruptSays(Screen screen, String sentence) throws Exception {
    screen.type("C-c");
    assertEquals(130, screen.awaitExit());
    assertTrue(screen.transcript().replaceAll("\\s+", " ").contains(sentence), screen.transcript());
  }

  @Test
  void the_logs_tell_a_failover_and_leave_connections_to_the_verbose_level() {
    // The followers notice the lost connection long before such a timeout.
    mqctl.run("cluster up -n 3 --election-timeout 10s --no-wait").done();
    mqctl.elect("n1");
    mqctl.run("", "when", "--timeout", "2m", "lag(n2) = 0 and lag(n3) = 0").done();
    String killed = "n1";
    mqctl.run("kill " + killed).done();

    Waits.waitFor("the election in the logs")
        .untilAsserted(() -> {
          String logs = mqctl.run("logs").done();
          String after = logs.substring(logs.lastIndexOf("to leader " + killed) + 1);
          for (String step : List.of("lost the connection to leader " + killed, " wins t")) {
            assertTrue(logs.contains(step), logs);
          }
          assertTrue(after.contains(" its vote for t"), logs);
          assertFalse(logs.contains("link to"), logs);
        });
    assertTrue(mqctl.run("logs -v").done().contains("debug: link to " + killed));
  }

  @Test
  void one_of_two_delays_on_a_link_is_cleared() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("fault add delay --from n1 --to n2 --delay 1m").done();
    mqctl.run("fault add delay --from n1 --to n2 --delay 1500ms").done();
    String row = mqctl.run("fault list").done().lines().toList().get(1);
    assertTrue(row.startsWith("n1: delay 1m out n2 "), row);
    String clear = "fault clear n1 --id " + row.substring(row.lastIndexOf(' ') + 1);

    mqctl.run(clear).done();

    String left = mqctl.run("fault list").done();
    assertTrue(left.contains("delay 1.5s") && !left.contains("delay 1m"), left);
    assertEquals(2, mqctl.run(clear).status());
  }

  @Test
  void bench_without_a_majority_gives_up_and_has_no_topic_to_delete() {
    mqctl.upWithoutTimeouts(1);
    mqctl.run("kill all").done();

    Tool.Ended ended = mqctl.run("bench put");

    assertEquals(3, ended.status(), ended.toString());
    assertFalse(ended.err().contains("could not delete"), ended.err());
  }

  @Test
  void up_and_down_take_a_name_and_leave_other_clusters_alone() {
    mqctl.upWithoutTimeouts(1);
    mqctl.run("topic create t --timeout 1m").done();
    for (String mistake :
        List.of("up 5", "up five.yaml", "up a --name b", "down a --purge --cluster default")) {
      assertEquals(2, mqctl.run("cluster " + mistake).status(), mistake);
    }
    assertNotEquals(0, mqctl.run("cluster down missing --purge").status());

    Tool.Ended second = mqctl.run("cluster up other -n 1");
    assertTrue(second.err().contains("run mqctl cluster use other."), second.toString());
    assertTrue(Files.exists(mqctl.folder("other")));
    mqctl.run("cluster down other --purge").done();

    assertFalse(Files.exists(mqctl.folder("other")));
    mqctl.run("topic show t --timeout 1m").done();
  }
}
