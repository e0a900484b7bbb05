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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults by hand, in a cluster whose leader changes only on an order, as in a lecture. */
@Timeout(600)
class AimAndUndoIT {

  private Tool mqctl;

  @BeforeEach
  void start_three_nodes_of_which_n1_leads() throws Exception {
    mqctl = new Tool();
    script("cluster up -n 3 --election-timeout 10m --no-wait", "elect n1", "wait leader 2m");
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
  void repeated_faults_hit_other_nodes_and_one_command_undoes_them_all() {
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
    waitFor("one node in each state").until(this::states, List.of("up", "paused", "down")::equals);

    mqctl.run("heal --all").done();

    waitFor("all nodes").until(this::states, List.of("up", "up", "up")::equals);
    assertEquals("[]", mqctl.look("fault list -o json").done());
  }

  @Test
  void nodes_come_back_by_themselves_unless_a_later_command_has_stopped_them() {
    script("pause n1 --for 3s", "kill n1", "pause n2 --for 4s", "kill n3 --for 4s");

    waitFor("n2 and n3 are back").until(() -> states().equals(List.of("down", "up", "up")));

    script("kill n3 --for 60m", "cluster down");
    waitFor("the timers have ended")
        .until(() -> ProcessHandle.allProcesses().noneMatch(this::isTimer));
    assertEquals(List.of("down", "down", "down"), states());
  }

  @Test
  void a_second_time_replaces_the_first_and_the_timeline_says_who_has_acted() {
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
  void status_marks_a_deposed_leader_and_no_leader_waits_for_followers_that_stop() {
    script("isolate n1", "elect n2", "when --timeout 2m 'leader(n2)'");
    waitFor("both leaders in one status")
        .until(
            () -> mqctl.run("status").out(),
            it -> it.matches("(?s).*n1 +up +deposed .*n2 +up +leader .*"));
    assertFalse(mqctl.look("status -o json").done().contains("deposed"));

    mqctl.run("cluster down").done();

    for (String node : List.of("n1", "n2")) {
      assertTrue(mqctl.run("logs -n 1 " + node).done().endsWith("stopped"), node);
    }
  }
}
