package io.mq.ctl.os.process;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LocalProcessTest {

  @Test
  void signals_only_the_process_that_was_started() throws Exception {
    Process process = new ProcessBuilder("sleep", "60").start();
    try {
      LocalProcess local = LocalProcess.of(process.toHandle()).orElseThrow();
      LocalProcess impostor =
          new LocalProcess(
              new ProcessIdentity(local.pid(), local.identity().startMillis() - 60_000));

      assertTrue(local.isAlive());
      assertFalse(impostor.isAlive());
      assertFalse(impostor.signal(Signal.KILL));

      assertTrue(local.signal(Signal.STOP));
      awaitPaused(local, true);
      assertTrue(local.signal(Signal.CONT));
      awaitPaused(local, false);
      assertTrue(local.signal(Signal.KILL));
      assertTrue(local.awaitEnd(120_000));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static void awaitPaused(LocalProcess local, boolean paused) {
    waitFor("paused: " + paused).until(() -> local.isPaused() == paused);
  }
}
