package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.process.Signal;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessTicksTest {

  @Test
  void an_earlier_process_with_the_same_pid_is_neither_found_nor_killed() throws Exception {
    Process process = new ProcessBuilder("sleep", "600").start();
    try {
      LocalProcess real = LocalProcess.of(process.toHandle()).orElseThrow();
      ProcessIdentity identity = real.identity();
      LocalProcess earlier =
          new LocalProcess(
              new ProcessIdentity(
                  identity.pid(),
                  identity.startMillis(),
                  identity.startTicks().map(ticks -> ticks.replaceFirst("/.*", "/1"))));
      Path log = Path.of("no-such-log");

      assertFalse(earlier.isAlive());
      assertFalse(earlier.signal(Signal.KILL));
      assertEquals(Optional.empty(), earlier.recognize(log));
      assertTrue(real.isAlive());
      assertEquals(Optional.of(identity), real.recognize(log));
      assertEquals(
          List.of(process.toHandle()),
          LocalProcess.where(List.of(Path.of("/proc/" + process.pid())), _ -> true).toList());
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
