package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

  private static final String IP = "127.0.0.1";

  private final int port = FreePorts.find(1, Set.of(IP), Set.of()).getFirst();

  private ServerSocket listen() throws IOException {
    ServerSocket socket = new ServerSocket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return socket;
  }

  @Test
  void a_port_with_a_listener_is_not_free() throws Exception {
    assertFalse(FreePorts.isListening(IP, port));
    assertTrue(FreePorts.isFree(IP, port));
    try (ServerSocket _ = listen()) {
      assertTrue(FreePorts.isListening(IP, port));
      assertFalse(FreePorts.isFree(IP, port));
    }
  }

  /** A chosen port looks free whenever its node is not running. */
  @Test
  void clusters_that_do_not_know_each_other_get_different_ports() {
    long different =
        IntStream.range(0, 100)
            .parallel()
            .mapToObj(_ -> FreePorts.find(20, Set.of(IP), Set.of()))
            .flatMap(List::stream)
            .distinct()
            .count();

    assertEquals(100 * 20, different);
  }

  /** {@code mqctl} polls the ports of processes that start. */
  @Test
  void polling_a_port_does_not_prevent_others_from_listening() throws Exception {
    AtomicBoolean asking = new AtomicBoolean(true);
    Thread asker =
        Thread.ofPlatform()
            .start(() -> {
              while (asking.get()) {
                FreePorts.isListening(IP, port);
              }
            });
    int listened = 0;
    try {
      for (int i = 0; i < 300; i++) {
        try (ServerSocket _ = listen()) {
          listened++;
        }
      }
    } finally {
      asking.set(false);
      asker.join();
    }

    assertEquals(300, listened);
  }
}
