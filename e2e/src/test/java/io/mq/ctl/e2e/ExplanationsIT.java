package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a terminal shows about a cluster of processes. */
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
}
