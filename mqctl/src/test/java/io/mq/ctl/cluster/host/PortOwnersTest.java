package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PortOwnersTest {

  @Test
  void finds_the_process_that_listens_on_a_port() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/fd")), "no /proc");
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertEquals(
          Optional.of(ProcessHandle.current().pid()),
          PortOwners.find(socket.getLocalPort()).map(PortOwners.Owner::pid));
    }
  }

  @Test
  void describes_java_programs_without_their_options() {
    List<String> command = List.of("/jdk/bin/java", "-Xmx1g", "-cp", "a.jar", "io.mq.Main", "x");
    assertEquals("pid 42 (io.mq.Main x)", new PortOwners.Owner(42, command).describe());
  }
}
