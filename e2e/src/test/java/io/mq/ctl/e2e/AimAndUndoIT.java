package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults by hand, in a cluster whose leader changes only on an order, as in a lecture. */
@Timeout(600)
class AimAndUndoIT {

  private Tool mqctl;

  private void start(Tool tool) {
    mqctl = tool;
    mqctl.upWithoutTimeouts(3);
  }

  @AfterEach
  void stop() throws Exception {
    mqctl.close();
  }

  private String script(String... lines) {
    Tool.Ended ended = mqctl.run(String.join("\n", lines), "run", "-");
    return ended.done() + ended.err();
  }

  private List<String> states() {
    return mqctl.run("status -o tsv").out().lines().skip(1).map(it -> it.split("\t")[1]).toList();
  }

  @Test
  void repeated_faults_hit_other_nodes_and_one_command_undoes_them_all() throws IOException {
    start(Tool.embedded());
    String said =
        script(
            "block leader follower",
            "block leader follower",
            "expect exit 1 block leader follower",
            "heal",
            "partition 'follower | follower | rest'",
            "expect exit 1 isolate random",
            "pause follower",
            "pause follower",
            "expect exit 1 pause follower",
            "kill follower",
            "heal");
    assertTrue(said.contains("Blocked n1 <-> n2") && said.contains("Cut n3 | n2 | n1"), said);
    assertEquals(List.of("up", "paused", "down"), states());

    mqctl.run("heal --all").done();

    assertEquals(List.of("up", "up", "up"), states());
    assertEquals("[]", mqctl.run("fault list -o json").done());
  }

  @Test
  void nodes_come_back_by_themselves_unless_a_later_command_has_stopped_them() throws IOException {
    start(new Tool());
    script("pause n1 --for 60m", "kill n1");
    waitFor("the end of the timer that the kill has cancelled")
        .until(() -> ProcessHandle.allProcesses().noneMatch(this::isTimer));
    script("pause n2 --for 1ms", "kill n3 --for 1ms");

    waitFor("n2 and n3 are back").until(() -> states().equals(List.of("down", "up", "up")));

    script("kill n3 --for 60m", "cluster down");
    waitFor("the timers have ended")
        .until(() -> ProcessHandle.allProcesses().noneMatch(this::isTimer));
    assertEquals(List.of("down", "down", "down"), states());
  }

  @Test
  void a_second_time_replaces_the_first_and_the_timeline_says_who_has_acted() throws IOException {
    start(new Tool());
    script("kill n1", "expect fail elect n1", "power-loss n2 --for 60m", "kill all --for 1ms");

    waitFor("n2 and n3 are back").until(() -> states().equals(List.of("down", "up", "up")));

    String events = mqctl.run("events").done();
    assertTrue(events.contains("n1   fault    has not confirmed the election"), events);
    assertTrue(events.contains("n2   fault    its fault has expired, so mqctl starts it"), events);
    assertFalse(events.substring(events.indexOf("kill n1")).contains("action   start"), events);
  }

  private boolean isTimer(ProcessHandle process) {
    try {
      return process.info().commandLine().orElse("").contains(" heal --at ")
          && Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/fd/2"))
              .startsWith(mqctl.state());
    } catch (IOException e) {
      return false; // It has ended.
    }
  }

  @Test
  void status_marks_a_deposed_leader_and_no_leader_waits_for_followers_that_stop()
      throws IOException {
    start(Tool.embedded());
    script("isolate n1");
    String next = mqctl.electOneOf("n2", "n3");

    String status = mqctl.run("status").done();
    assertTrue(status.matches("(?s).*n1 +up +deposed .*" + next + " +up +leader .*"), status);
    assertFalse(mqctl.run("status -o json").done().contains("deposed"));

    mqctl.run("cluster down").done();

    for (String node : List.of("n1", next)) {
      assertTrue(mqctl.run("logs -n 1 " + node).done().endsWith("stopped"), node);
    }
  }
}
