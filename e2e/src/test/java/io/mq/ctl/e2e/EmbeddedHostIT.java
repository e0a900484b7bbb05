package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes in this JVM behave under the commands as processes do, so other tests can rely on them. */
class EmbeddedHostIT {

  private Tool mqctl;

  @BeforeEach
  void start() throws IOException {
    mqctl = Tool.embedded();
    mqctl.upWithoutTimeouts(3);
    script("topic create t", "put t first", "when --timeout 2m 'lag(n2) = 0 and lag(n3) = 0'");
  }

  @AfterEach
  void stop() throws IOException {
    mqctl.close();
  }

  private void script(String... lines) {
    mqctl.run(String.join("\n", lines), "run", "-").done();
  }

  @Test
  void a_killed_leader_has_no_successor_until_one_is_asked_for_and_a_stopped_one_hands_over()
      throws IOException {
    assertEquals(List.of(-1L, -1L, -1L), mqctl.pids("default"));
    mqctl.run("kill n1").done();
    waitFor("a refused pre-vote")
        .until(() -> mqctl.run("logs n2 n3").done().matches("(?s).*refuses .* a pre-vote.*"));
    assertEquals(3, mqctl.run("wait leader 1ms").status());
    assertFalse(mqctl.run("logs n1").done().contains("stopping"));

    String next = mqctl.electOneOf("n2", "n3");
    script("start n1", "when --timeout 2m 'lag(n1) = 0'", "stop " + next, "wait leader 2m");

    assertEquals("first", mqctl.run("get t").done());
  }

  @Test
  void a_paused_node_acknowledges_and_answers_nothing_until_it_is_resumed() {
    script("pause n2 n3", "expect exit 3 peek t --node n2 --timeout 300ms");
    String explained = mqctl.run("explain").out();
    assertTrue(explained.contains("paused"), explained);
    script("expect fail put t second --timeout 300ms", "resume all", "put t third");

    assertEquals("first", mqctl.run("get t").done());
  }

  @Test
  void faults_of_links_and_changes_of_members_work() throws IOException {
    script(
        "block n1 n3",
        "fault add delay --from n1 --to n2 --delay 1ms",
        "put t second",
        "expect contains delay fault list",
        "partition 'n1 | rest'",
        "expect fail put t lost --timeout 300ms");
    mqctl.electOneOf("n2", "n3");
    script("heal", "cluster add", "cluster remove n3", "restart n1");

    assertEquals(List.of("n1", "n2", "n4"), mqctl.nodes("default"));
    mqctl.awaitVoters(3);
    assertEquals("first\nsecond", mqctl.run("get t -n 9").done());
    assertTrue(mqctl.run("events").done().contains("is elected leader of term 2"));
  }
}
