package io.mq.ctl.os.process;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NewcomersTest {

  private static List<Long> ofNine(LongPredicate test) {
    return LongStream.rangeClosed(1, 9).filter(test).boxed().toList();
  }

  @Test
  void younger_pids_follow_in_a_circle_and_can_be_any_after_many_forks() {
    assertEquals(List.of(3L, 4L, 5L), ofNine(Newcomers.between(3, 5, 3, 4)));
    assertEquals(List.of(1L, 8L, 9L), ofNine(Newcomers.between(8, 1, 3, 4)));
    assertEquals(9, ofNine(Newcomers.between(3, 5, 12, 4)).size());
    assertEquals(9, ofNine(Newcomers.between(3, 0, 3, 4)).size(), "Linux hides the latest pid");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_daemon_is_killed_after_its_parent_has_ended() throws IOException, InterruptedException {
    String id = UUID.randomUUID().toString();
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "sleep 600 > /dev/null & echo $!");
    builder.environment().put("ID", id);
    long forks = Newcomers.forks();
    Process parent = builder.start();
    ProcessHandle handle =
        ProcessHandle.of(Long.parseLong(parent.inputReader().readLine())).orElseThrow();
    LocalProcess daemon = LocalProcess.of(handle).orElseThrow();
    parent.waitFor();
    // In the middle of its exec, a process shows no variables.
    waitFor("it sleeps").until(() -> handle.info().commandLine().orElse("").endsWith("sleep 600"));

    ChildProcess.killWithOffspring(parent, "ID=" + id, forks);

    waitFor("the daemon has ended").until(() -> !daemon.isAlive());
  }
}
