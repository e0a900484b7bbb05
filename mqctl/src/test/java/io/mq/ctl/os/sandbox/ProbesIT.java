package io.mq.ctl.os.sandbox;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProbesIT {

  private static final String HOLD_A_PORT =
      "import socket; s = socket.create_server(('127.0.0.1', 0));"
          + " print(s.getsockname()[1], flush=True); input()";

  @Test
  void a_probe_that_is_quicker_than_its_starter_is_not_taken_for_a_test() throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(RequiredProgram.find("python3").toString(), "-c", HOLD_A_PORT);
    Probes probes = new Probes();
    CompletableFuture<Boolean> isProbe = new CompletableFuture<>();

    Process probe =
        probes.start(() -> {
          Process started = command.start();
          int port = Integer.parseInt(started.inputReader().readLine());
          Thread asking = Thread.ofPlatform().start(() -> isProbe.complete(probes.have(port)));
          waitFor("the switch has asked")
              .until(() -> isProbe.isDone() || asking.getState() == Thread.State.BLOCKED);
          return started;
        });

    try {
      assertTrue(isProbe.get());
    } finally {
      probe.destroyForcibly();
    }
  }
}
