package io.mq.ctl.systems.base;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.Host.Signal;
import io.mq.ctl.cluster.host.LocalHost;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class PauseGuardTest {

  private static final long LONGEST_MILLIS = 10_000;

  @Test
  void paused_processes_resume_when_the_guard_ends() throws Exception {
    Process wrapper = new ProcessBuilder("sh", "-c", "sleep 60; true").start();
    await(() -> wrapper.children().count() == 1);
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
    await(() -> (LocalHost.stateOf(Optional.of(process)) == RunState.PAUSED) == paused);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + LONGEST_MILLIS * 1_000_000;
    while (!condition.getAsBoolean() && System.nanoTime() < end) {
      Thread.sleep(5);
    }
    assertTrue(condition.getAsBoolean());
  }
}
