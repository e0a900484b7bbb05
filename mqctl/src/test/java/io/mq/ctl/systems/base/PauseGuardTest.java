package io.mq.ctl.systems.base;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.Host.Signal;
import io.mq.ctl.cluster.host.LocalHost;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PauseGuardTest {

  @Test
  void paused_processes_resume_when_the_guard_ends() throws Exception {
    Process wrapper = new ProcessBuilder("sh", "-c", "sleep 600; true").start();
    waitFor("the child").until(() -> wrapper.children().count() == 1);
    ProcessHandle child = wrapper.children().findFirst().orElseThrow();
    try {
      ProcessIdentity identity = LocalHost.identify(wrapper.toHandle()).orElseThrow();
      PauseGuard guard = new PauseGuard();
      guard.watch(new NodeId(1), Optional.of(identity));
      assertTrue(LocalHost.signal(Optional.of(identity), Signal.STOP));
      awaitPaused(identity, true);
      awaitPaused(LocalHost.identify(child).orElseThrow(), true);

      guard.close();

      awaitPaused(identity, false);
      awaitPaused(LocalHost.identify(child).orElseThrow(), false);
    } finally {
      child.destroyForcibly();
      wrapper.destroyForcibly();
    }
  }

  private static void awaitPaused(ProcessIdentity process, boolean paused) throws Exception {
    waitFor("paused: " + paused)
        .until(() -> (LocalHost.stateOf(Optional.of(process)) == RunState.PAUSED) == paused);
  }
}
