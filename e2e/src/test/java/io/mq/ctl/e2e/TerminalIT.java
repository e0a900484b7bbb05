package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a person at a terminal of 80 by 24 sees, key by key. */
@Timeout(600)
class TerminalIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static Screen open(Tool mqctl, String... arguments) throws Exception {
    return open("screen-256color", mqctl, arguments);
  }

  private static Screen open(String term, Tool mqctl, String... arguments) throws Exception {
    return new Screen(
        Map.of("TERM", term, "XDG_STATE_HOME", mqctl.state().toString(), "NO_COLOR", ""),
        mqctl.launcher(),
        arguments);
  }

  /** Waits for an empty prompt first: as in bash, a Ctrl-D between two prompts is lost. */
  private static void endSession(Screen screen) throws Exception {
    screen.awaitAtEnd(")>");
    screen.type("C-d");
    assertEquals(0, screen.awaitExit());
  }

  @Test
  void a_session_completes_remembers_cancels_and_shows_that_nobody_leads() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3 --name demo").done();
      mqctl.run("topic create orders").done();
      try (Screen screen = open(mqctl)) {
        screen.await("mqctl demo (n");
        // Commands, then a topic that only the cluster knows.
        screen.type("pu", "Tab");
        screen.await("> put");
        screen.type("or", "Tab");
        screen.await("> put orders");
        screen.type("\"two", "Enter");
        screen.await("\n\">");
        screen.type("lines\"", "Enter");
        screen.await("Put 1 message.");

        screen.type("logs n1 -f", "Enter");
        screen.await("Z n1 "); // Any line will do, because the first ones may have scrolled away.
        screen.type("C-c");
        screen.await("cancelled.");
        screen.type("statsu", "Enter");
        screen.await("unknown command \"statsu\"; did you mean status?");

        screen.type("kill followers", "Enter");
        screen.await("mqctl demo (no leader)>");
        screen.awaitRed("mqctl demo (no leader)>");
        screen.type("start all", "Enter");
        screen.await("Started n");
        screen.awaitLines(
            "a leader, without a key",
            lines -> screen.text().strip().matches("(?s).*\\(n., t\\d+\\)>"));
        screen.type("wait leader", "Enter");
        screen.await("leads term");
        screen.type("watch", "Enter");
        screen.await("FROM \\ TO");
        screen.type("q");
        screen.type("version", "Enter");
        screen.await("mqctl 0.");
        screen.type("sleep 300ms", "Enter");
        screen.await("> sleep 300ms");
        endSession(screen);
      }
      Path history = mqctl.state().resolve("mqctl/history");
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(history)));
      try (Screen second = open(mqctl, "repl")) {
        second.await("mqctl demo (n");
        second.type("Up", "Up", "Up", "Up", "Up", "Up");
        second.await("> kill followers");
        second.type("C-c");
        second.awaitAtEnd(")>");
        second.type("history 4", "Enter");
        second.await("  sleep 300ms");
        endSession(second);
      }
      assertEquals("two\nlines", mqctl.run("get orders --timeout 1m").done());
    }
  }

  @Test
  void a_session_goes_over_to_another_cluster_and_its_prompt_shows_which() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1 --name demo").done();
      mqctl.run("cluster up -n 1 --name other").done();
      try (Screen screen = open(mqctl)) {
        screen.await("mqctl>");
        screen.type("cluster use demo", "Enter");
        screen.await("mqctl demo (n1, t");
        screen.type("cluster use ot", "Tab");
        screen.await("> cluster use other");
        screen.type("Enter");
        screen.await("mqctl other (n1, t");
        screen.type("cluster use -", "Enter");
        screen.await(
            """
            > cluster use -
            The default cluster is now demo.
            mqctl demo (n1\
            """);
        endSession(screen);
      }
      try (Screen second = open(mqctl)) {
        second.await("mqctl demo (n1, t");
        endSession(second);
      }
    }
  }

  @Test
  void each_ctrl_c_discards_exactly_one_line() throws Exception {
    try (Tool mqctl = new Tool();
        Screen screen = open(mqctl)) {
      screen.await("mqctl>");

      screen.type("typo\u0003".repeat(20) + "last");

      screen.await("mqctl> typo\n".repeat(20) + "mqctl> last");
    }
  }

  @Test
  void tab_on_an_empty_line_shows_all_commands_on_one_screen() throws Exception {
    try (Tool mqctl = new Tool();
        Screen screen = open(mqctl)) {
      screen.await("mqctl>");
      screen.type("Tab");
      screen.await("transfer-leader");
      assertTrue(screen.text().contains("mqctl>"), screen.text());
    }
  }

  @Test
  void a_terminal_that_can_do_nothing_is_enough_for_a_session() throws Exception {
    try (Tool mqctl = new Tool();
        Screen screen = open("dumb", mqctl, "repl")) {
      screen.await("mqctl>");
      screen.type("status", "Enter");
      screen.await("there is no cluster yet");
      // A Ctrl-C that arrives before the command has started only discards the line.
      for (int tries = 0; !screen.text().contains("cancelled.") && tries < 20; tries++) {
        screen.type("sleep 60s", "Enter");
        Thread.sleep(500);
        screen.type("C-c");
        Thread.sleep(200);
      }
      screen.await("cancelled.");
      screen.type("exit", "Enter");
      assertEquals(0, screen.awaitExit());
    }
  }

  @Test
  void watch_shows_a_leader_killed_by_a_key_and_the_next_one() throws Exception {
    Tool mqctl = CLUSTER.take();
    try (Screen screen = open(mqctl, "watch")) {
      String old = awaitShownLeader(mqctl, screen);
      screen.await("3 of 3 nodes up");
      screen.await("FROM \\ TO");
      screen.type(old.substring(1));
      screen.await(">  " + old);
      screen.await("o works  x cut  . unknown");
      screen.type("?");
      screen.await("A key that harms a node asks first.");
      screen.type("k", "k");
      screen.await("kill " + old + "?");
      screen.type("k", "p");
      screen.await("pause " + old + "?");
      screen.type("n", "k", "y");
      screen.await("Killed " + old + ".");
      screen.await("2 of 3 nodes up");
      screen.type("\u001b"); // Escape must not stop the view.
      assertNotEquals(old, awaitShownLeader(mqctl, screen));
      // The events of an election with several rounds fill a small window.
      screen.resize(80, 60);
      screen.await("action   kill " + old);
      assertFalse(mqctl.run("doctor").out().contains("was not stopped"));
      screen.type("r");
      screen.await("Restarted " + old + ".");
      screen.await("3 of 3 nodes up");
      screen.type("q");
      assertEquals(0, screen.awaitExit());
      assertFalse(screen.text().contains("FROM"), "the screen is as it was before");
    }
    String frame =
        waitFor("a frame with a leader")
            .until(() -> mqctl.run("watch --frames 1"), it -> it.out().startsWith("default   n"))
            .done();
    assertTrue(frame.contains("EVENTS"), frame);
    assertFalse(frame.contains("\u001b"), "no codes off a terminal");
  }

  @Test
  void lines_that_are_typed_while_the_shell_starts_are_run() throws Exception {
    try (Tool mqctl = new Tool();
        Screen screen = sh(mqctl, "exec \"$0\"")) {
      screen.type("echo 'fir'st", "Enter", "echo 'sec'ond", "Enter");
      screen.await("first");
      screen.await("second");
    }
  }

  /** Asks for the leader anew each time, because a busy machine causes elections. */
  private static String awaitShownLeader(Tool mqctl, Screen screen) {
    return waitFor("the leader on the screen")
        .until(
            () -> mqctl.run("select leader").out().strip(),
            leader -> !leader.isEmpty() && screen.text().contains(leader + " leads term"));
  }

  /** Runs a line of the system's shell, in which $0 is mqctl. */
  private static Screen sh(Tool mqctl, String line) throws Exception {
    return new Screen(
        Map.of(
            "TERM", "screen-256color", "XDG_STATE_HOME", mqctl.state().toString(), "NO_COLOR", ""),
        Path.of("/bin/sh"),
        "-c",
        line,
        mqctl.launcher().toString());
  }

  private static void awaitWholeFrame(Screen screen, String lastColumns) throws Exception {
    screen.awaitLines(
        "one headline, " + lastColumns + ", and the keys",
        lines ->
            lines.getFirst().contains("nodes up")
                && lines.stream().filter(line -> line.contains("nodes up")).count() == 1
                && lines.get(1).isEmpty()
                && lines.get(2).replaceAll(" +", " ").endsWith(lastColumns)
                && lines.getLast().endsWith("q quit"));
  }

  @Test
  void the_shell_and_watch_fit_the_window_also_after_a_resize() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1 --name demo").done();
      mqctl.run("topic create orders").done();
      try (Screen screen = sh(mqctl, "echo prompt; \"$0\" watch; exec \"$0\"")) {
        awaitWholeFrame(screen, "FAULTS PID");
        screen.scribble("debris");
        screen.resize(60, 12);
        awaitWholeFrame(screen, "QUEUE FAULTS");
        screen.resize(100, 30);
        awaitWholeFrame(screen, "APPLIED LAG QUEUE FAULTS PID");
        screen.resize(80, 24);
        awaitWholeFrame(screen, "COMMIT LAG QUEUE FAULTS PID");
        screen.type("q");

        screen.awaitAtEnd(")>");
        screen.type("mqctl status", "Enter");
        screen.awaitLines(
            "a row on one line",
            lines -> lines.stream().anyMatch(line -> line.matches("n1 +up +leader( +\\d+){6}")));
        screen.awaitAtEnd(")>");
        screen.resize(100, 30);
        screen.type("status", "Enter");
        screen.await("URL");
        screen.awaitAtEnd(")>");
        screen.type("pause n1", "Enter");
        screen.awaitAtEnd("(no leader)>");
        screen.type("resume n", "Tab", "Enter");
        screen.await("Resumed n1.");
        screen.awaitAtEnd(")>");
        screen.type("?", "Enter");
        screen.await("history [N]");
        endSession(screen);
      }
      mqctl.run("", "put", "orders", "\u001b[2Jwiped").done();
      Path script = Files.writeString(mqctl.state().resolve("a.mq"), "echo \u001b[2Jtoo\n");
      try (Screen screen = sh(mqctl, "\"$0\" peek orders; \"$0\" run " + script)) {
        assertEquals(0, screen.awaitExit());
        screen.await("\\u001b[2Jwiped\n\\u001b[2Jtoo\n");
      }
    }
  }
}
