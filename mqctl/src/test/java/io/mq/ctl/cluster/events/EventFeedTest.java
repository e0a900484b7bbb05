package io.mq.ctl.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses nodes that send one event each and keep the connection open. */
@Timeout(180)
class EventFeedTest {

  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void stop() {
    threads.shutdownNow();
    servers.forEach(server -> server.stop(0));
  }

  private NodeRecord node(int number, CountDownLatch hungUp) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/admin/events",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          OutputStream out = exchange.getResponseBody();
          String event =
              """
              data: {"id":1,"at":"2026-01-01T00:00:00Z","node":"n%d","type":"role","text":""}

              """
                  .formatted(number);
          out.write(event.getBytes(StandardCharsets.UTF_8));
          try {
            while (true) {
              out.write(":\n\n".getBytes(StandardCharsets.UTF_8));
              out.flush();
              Thread.sleep(10);
            }
          } catch (IOException | InterruptedException e) {
            hungUp.countDown();
          }
        });
    server.start();
    servers.add(server);
    int port = server.getAddress().getPort();
    return new NodeRecord(new NodeId(number), "127.0.0.1", port, port, Optional.empty());
  }

  private static ClusterState cluster(NodeRecord... nodes) {
    return new ClusterState("demo", "id", "secret", "token", 0, List.of(nodes));
  }

  @Test
  void follows_new_nodes_and_drops_removed_ones() throws Exception {
    CountDownLatch hungUp = new CountDownLatch(1);
    NodeRecord first = node(1, hungUp);
    NodeRecord second = node(2, new CountDownLatch(1));
    AtomicReference<ClusterState> now = new AtomicReference<>(cluster(first));
    try (EventFeed feed = new EventFeed(now::get)) {
      feed.follow(
          it -> heard.add(it.event().subject().orElseThrow() + " " + it.event().type().word()));
      assertEquals("n1 role", heard.poll(120, TimeUnit.SECONDS));

      now.set(cluster(second));

      assertEquals("n2 role", heard.poll(120, TimeUnit.SECONDS));
      hungUp.await();
      assertEquals(List.of(), List.copyOf(heard), "n1 is not said to be gone");
    }
  }
}
