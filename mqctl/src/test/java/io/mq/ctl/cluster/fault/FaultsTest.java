package io.mq.ctl.cluster.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultsTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  @Test
  void a_fault_is_active_when_its_node_says_so_even_if_the_node_is_busy_afterwards(
      @TempDir Path folder) throws Exception {
    Link link = new Link(N1, N2);
    FaultPlan plan = FaultPlan.ofLinks(new Block(), List.of(link), FaultPlan.Options.lease(5_000));
    FaultView active = new FaultView("f1", plan.specs().get(N1).getFirst(), 5_000);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/admin/faults",
        exchange -> {
          if (exchange.getRequestMethod().equals("PUT")) {
            byte[] answer = FaultJson.answer(List.of(active)).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
          }
        });
    server.start();
    int port = server.getAddress().getPort();
    NodeRecord node = new NodeRecord(N1, "127.0.0.1", port, port, Optional.empty());

    try (Faults faults = new Faults(new ClusterFolder(folder), () -> cluster(node))) {
      Faults.Outcome outcome = faults.apply(plan);

      assertEquals(Map.of(N1, List.of(active)), outcome.succeeded(), outcome.toString());
    } finally {
      server.stop(0);
    }
  }

  private static ClusterState cluster(NodeRecord node) {
    return new ClusterState("demo", "id", "secret", "token", 0, List.of(node));
  }
}
