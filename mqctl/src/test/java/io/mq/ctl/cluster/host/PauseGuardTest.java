package io.mq.ctl.cluster.host;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import org.junit.jupiter.api.Test;

class PauseGuardTest {

  @Test
  void paused_processes_resume_when_the_guard_ends() throws Exception {
    Process wrapper = new ProcessBuilder("sh", "-c", "sleep 600; true").start();
    waitFor("the child").until(() -> wrapper.children().count() == 1);
    ProcessHandle child = wrapper.children().findFirst().orElseThrow();
    try {
      LocalProcess parent = LocalProcess.of(wrapper.toHandle()).orElseThrow();
      PauseGuard guard = new PauseGuard();
      guard.watch(parent);
      assertTrue(parent.signal(Signal.STOP));
      awaitPaused(parent, true);
      awaitPaused(LocalProcess.of(child).orElseThrow(), true);

      guard.close();

      awaitPaused(parent, false);
      awaitPaused(LocalProcess.of(child).orElseThrow(), false);
    } finally {
      child.destroyForcibly();
      wrapper.destroyForcibly();
    }
  }

  private static void awaitPaused(LocalProcess process, boolean paused) throws Exception {
    waitFor("paused: " + paused).until(() -> process.isPaused() == paused);
  }
}
