package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the owner of a broken cluster is told. */
class ExplanationsIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private Tool mqctl;

  @BeforeEach
  void take() throws IOException {
    mqctl = CLUSTER.take();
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
    mqctl.run(fault).done();
    Waits.waitFor("the loss of the leader").until(() -> mqctl.run("explain").status() == 3);

    for (String line :
        List.of("put t a --timeout 300ms", "get t --timeout 300ms", "wait leader 300ms")) {
      // A slow node may hide the cause from one reading, or may not have stepped down yet.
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
  void a_put_that_has_reached_the_leader_may_be_stored() {
    Tool.Ended ended = mqctl.run("put t a\nisolate all\nput t b --timeout 300ms\n", "repl");

    // The leader may have stepped down before the second put.
    assertTrue(
        ended.err().contains(ended.status() == 5 ? "may still be stored" : "nothing was stored"),
        ended.toString());
    assertEquals("Healed the partition n1 | n2 | n3.", mqctl.run("heal").err().strip());
  }

  @Test
  void a_terminal_shows_what_a_put_is_waiting_for() throws Exception {
    mqctl.run("pause n1 n2").done();
    try (Screen screen = onTerminal("put t a --timeout 5m")) {
      screen.await("Waiting for the leader.");
      screen.await("paused.");
      mqctl.run("resume all").done();

      assertEquals(0, screen.awaitExit());
    }
  }

  @Test
  void a_line_that_the_terminal_has_cut_is_not_put() throws Exception {
    try (Screen screen = onTerminal("put t -")) {
      screen.type("x".repeat(5_000), "Enter", "no command", "Enter");
      screen.await("Ctrl-D");
      screen.type("C-d");

      assertEquals(2, screen.awaitExit());
      assertEquals(1, mqctl.run("get t --timeout 1m").status());
    }
  }

  @Test
  void the_logs_of_all_nodes_are_marked_and_can_be_followed() throws Exception {
    assertEquals(
        List.of("n1 | ", "n2 | ", "n3 | "),
        mqctl
            .run("logs all -n 1")
            .done()
            .lines()
            .map(line -> line.substring(0, 5))
            .sorted()
            .toList());
    try (Screen screen = onTerminal("logs n1 n2 -f -n 1")) {
      screen.await("Z n2 ");
      Files.writeString(
          mqctl.folder("default").resolve("n2/log"), "news\n", StandardOpenOption.APPEND);
      screen.await("n2 | news");
    }
  }

  @Test
  void the_logs_tell_a_failover_and_leave_connections_to_the_verbose_level() {
    String killed = mqctl.run("select leader").done();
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
  void status_begins_with_the_cluster_and_its_address_only_on_a_terminal() throws Exception {
    String url = "http://127.0.0.1:" + mqctl.written("default").number("sharedPort", 0);
    try (Screen screen = onTerminal("status")) {
      screen.await("Cluster default, any running node at " + url);
    }
    assertTrue(mqctl.run("status").out().startsWith("NODE"));
    assertTrue(mqctl.run("cluster list -o json").done().contains("\"shared_url\":\"" + url));
    String plan = mqctl.run("cluster up new --election-timeout 1m --dry-run -o json").done();
    assertTrue(plan.contains("\"electionMinMillis\":60000"), plan);
  }

  @Test
  void one_of_two_delays_on_a_link_is_cleared() {
    mqctl.run("fault add delay --from n1 --to n2 --delay 1m").done();
    mqctl.run("fault add delay --from n1 --to n2 --delay 1500ms").done();
    String row = mqctl.look("fault list").done().lines().toList().get(1);
    assertTrue(row.startsWith("n1: delay 1m out n2 "), row);
    String clear = "fault clear n1 --id " + row.substring(row.lastIndexOf(' ') + 1);

    mqctl.run(clear).done();

    String left = mqctl.look("fault list").done();
    assertTrue(left.contains("delay 1.5s") && !left.contains("delay 1m"), left);
    assertEquals(2, mqctl.run(clear).status());
  }

  @ParameterizedTest
  @CsvSource({"put t a --timeout 5m, ''", "put t - --timeout 5m, a"})
  void ctrl_c_says_whether_a_put_may_be_stored(String command, String line) throws Exception {
    mqctl.run("kill n1 n2").done();
    try (Screen screen = onTerminal(command)) {
      screen.type(line + "\n" + line + "\n");
      screen.await("Waiting for the leader.");
      screen.type("C-c");

      screen.await("interrupted; ");
      screen.await("stored.");
      assertEquals(130, screen.awaitExit());
    }
  }

  @Test
  void bench_without_a_majority_gives_up_and_has_no_topic_to_delete() {
    mqctl.run("kill all").done();

    Tool.Ended ended = mqctl.run("bench put");

    assertEquals(3, ended.status(), ended.toString());
    assertFalse(ended.err().contains("could not delete"), ended.err());
  }

  @Test
  void up_and_down_take_a_name_and_leave_other_clusters_alone() {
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
