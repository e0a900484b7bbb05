package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that read from three stand-ins for nodes, of which n1 leads. */
class ReadingsTest extends CommandLineFixture {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final List<HttpServer> servers = new ArrayList<>();

  /** n1 leaves the next request for each of these paths without an answer. */
  private final Set<String> missed = ConcurrentHashMap.newKeySet();

  /** While this is true, n1 wins an election right after it has reported its state. */
  private volatile boolean isCandidate;

  private Cluster cluster;

  @BeforeEach
  void attach() throws IOException {
    List<NodeRecord> nodes = new ArrayList<>();
    for (NodeId id : List.of(N1, N2, N3)) {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", exchange -> answer(id, exchange));
      server.start();
      servers.add(server);
      int port = server.getAddress().getPort();
      nodes.add(new NodeRecord(id, "127.0.0.1", port, port, Optional.empty()));
    }
    Clusters clusters = new Clusters(Map.of("XDG_STATE_HOME", temporary.toString()));
    ClusterFolder folder = clusters.home().folder("default");
    Files.createDirectories(folder.path());
    ClusterAccess access = ClusterAccess.PLAIN.with(new Attachment(true, List.of()));
    folder.save(ClusterState.attached("default", "c", "token", nodes, access));
    cluster = clusters.open(folder);
    assertEquals(0, mqctl("status"), err::toString);
  }

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  private void answer(NodeId node, HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (node.equals(N1) && missed.remove(path)) {
      return;
    }
    String text = path.equals("/admin/state") ? state(node) : FaultJson.answer(List.of());
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private String state(NodeId node) {
    String role = "FOLLOWER";
    if (node.equals(N1)) {
      role = isCandidate ? "CANDIDATE" : "LEADER";
      isCandidate = false;
    }
    return """
    {"node":"%s","clusterId":"c","version":"0","role":"%s","term":2,"lastTerm":1,
     "membership":"voter"}
    """
        .formatted(node, role);
  }

  @ParameterizedTest
  @CsvSource({"status, /admin/state", "explain, /admin/state", "fault list, /admin/faults"})
  void a_node_that_misses_one_request_is_asked_again(String command, String path) {
    assertEquals(0, mqctl(command.split(" ")), err::toString);
    String usual = out.toString() + err;
    missed.add(path);

    assertEquals(0, mqctl(command.split(" ")), () -> out.toString() + err);

    assertEquals(usual, out.toString() + err);
    assertEquals(Set.of(), missed);
  }

  @Test
  void a_poll_does_not_ask_again() {
    missed.add("/admin/state");

    assertFalse(cluster.pollHealth().answering().contains(N1));
  }

  @Test
  void status_shows_the_winner_of_an_election_that_is_under_way() {
    isCandidate = true;

    assertEquals(0, mqctl("status"), err::toString);

    assertTrue(out.toString().matches("(?s).*n1 +up +leader .*"), out::toString);
  }

  @Test
  void so_does_the_selector_leader() {
    isCandidate = true;

    assertEquals(0, mqctl("select", "leader"), err::toString);

    assertEquals("n1", out.toString().strip());
  }

  @Test
  void an_election_is_expected_only_of_a_majority_that_runs_and_is_not_kept_apart() {
    assertTrue(hasMajority(Map.of(N1, isolated())));
    assertFalse(hasMajority(Map.of(N1, isolated(), N2, isolated())));

    servers.getLast().stop(0);

    assertTrue(hasMajority(Map.of()));
    assertFalse(hasMajority(Map.of(N1, isolated())));
  }

  private boolean hasMajority(Map<NodeId, List<FaultView>> faults) {
    return new Connections(cluster.health().nodes(), faults).allowMajorityOf(3);
  }

  private static List<FaultView> isolated() {
    return List.of(new FaultView("f1", FaultSpec.network(new Effect.Block(), 60_000), 60_000));
  }
}
