package io.mq.ctl.os.sidecar;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.host.StatusFollower;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The sidecar with a network other than the proxies, as mqctl sees it. */
class SidecarTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  /** Supports duplicates, which the proxies do not, and nothing else. */
  private static final class Duplicator implements Network {

    FaultTables tables;
    boolean isClosed;
    volatile Thread asker;

    Network open(SidecarConfig config, FaultTables faults) {
      tables = faults;
      return this;
    }

    @Override
    public void requireSupported(List<FaultSpec> faults) throws Refusal {
      asker = Thread.currentThread();
      if (!faults.stream()
          .allMatch(fault -> fault.effect().type().toString().equals("duplicate"))) {
        throw new Refusal("this network only duplicates");
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private final Duplicator network = new Duplicator();
  private final AdminClient admin =
      new AdminClient(new ClusterState("c", "id", "secret", "token", 0, List.of()));
  private volatile String said = "{\"role\":\"Leader\",\"term\":3}";
  private HttpServer program;
  private Sidecar sidecar;
  private NodeRecord n1;

  @BeforeEach
  void start() throws IOException {
    program = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    program.createContext(
        "/status",
        exchange -> {
          byte[] body = said.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    program.start();
    String url = "http://127.0.0.1:" + program.getAddress().getPort();
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    List<SidecarConfig.Node> nodes =
        List.of(new SidecarConfig.Node(N1, url), new SidecarConfig.Node(N2, url));
    SidecarConfig config = new SidecarConfig("token", port, nodes, List.of(), List.of(), null);
    sidecar = Sidecar.start(config, network::open, Hosts.THIS_MACHINE, _ -> {});
    Optional<String> control = Optional.of("http://127.0.0.1:" + port + "/n1");
    n1 = new NodeRecord(N1, "127.0.0.1", 0, 0, control, NodeOverrides.NONE, Optional.empty());
  }

  @AfterEach
  void stop() throws IOException {
    admin.close();
    sidecar.close();
    program.stop(0);
    assertTrue(network.isClosed);
  }

  private static List<FaultSpec> fault(String json) throws IOException {
    return List.of(FaultJson.spec(Json.parse(json)));
  }

  @Test
  void no_request_or_probe_runs_on_a_virtual_thread_whose_carrier_may_be_in_a_sandbox()
      throws IOException {
    var _ = admin.addFaults(n1, fault("{\"effect\":\"duplicate\",\"rate\":0.5}"));

    assertFalse(network.asker.isVirtual());
    // This lists no virtual threads.
    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .anyMatch(it -> it.getName().equals("poll n1")));
  }

  @Test
  void the_network_decides_which_faults_are_accepted_and_finds_them_in_the_tables()
      throws IOException {
    var _ = admin.addFaults(n1, fault("{\"effect\":\"duplicate\",\"rate\":0.5}"));
    List<FaultSpec> block = fault("{\"effect\":\"block\"}");
    IOException refusal = assertThrows(IOException.class, () -> admin.addFaults(n1, block));

    assertEquals("answered 409: this network only duplicates", refusal.getMessage());
    assertEquals(1, network.tables.affecting(N1, N2, Optional.empty()).size());
  }

  @Test
  void a_status_has_only_what_the_program_reports() throws IOException {
    ProgramStatus expected = new ProgramStatus("LEADER", 3, Optional.empty(), 0);

    // A read has one second, which the first request of a JVM can exceed on a busy machine.
    waitFor("the sidecar").until(() -> admin.answers(n1));

    assertEquals(expected, admin.programStatus(n1));
  }

  private StatusFollower follow(String token) throws IOException {
    return new StatusFollower(sidecar.feedPort(), token);
  }

  private static Optional<String> recentRole(StatusFollower follower) {
    return follower.recent(N1).flatMap(StatusFeed.Answer::status).map(ProgramStatus::role);
  }

  @Test
  void a_follower_learns_of_a_new_role_and_of_a_node_that_stops_answering() throws IOException {
    try (StatusFollower follower = follow("token")) {
      waitFor("the leader").until(() -> recentRole(follower).equals(Optional.of("LEADER")));

      said = "{\"role\":\"follower\",\"term\":4}";
      waitFor("its new role").until(() -> recentRole(follower).equals(Optional.of("FOLLOWER")));

      said = "no JSON";
      waitFor("its silence")
          .until(() -> follower.recent(N1).filter(it -> it.status().isEmpty()).isPresent());
    }
  }

  @Test
  void what_a_node_said_before_its_restart_is_not_recent() throws IOException {
    try (StatusFollower follower = follow("token")) {
      waitFor("an answer").until(() -> follower.recent(N1).isPresent());
      long restartNanos = RaftAnswers.epochNanos(Instant.now());

      follower.outdate(List.of(N1));

      assertEquals(
          Optional.empty(), follower.recent(N1).filter(it -> it.askedNanos() < restartNanos));
    }
  }

  @Test
  void a_follower_takes_each_state_once_and_none_is_still_on_its_way() throws Exception {
    try (StatusFollower follower = follow("token")) {
      said = "{\"role\":\"leader\",\"term\":5}";
      waitFor("the new term").ignoreExceptions().until(() -> sidecar.status(N1).term() == 5);

      List<RaftState> first = follower.takeStates(Instant.EPOCH, true).orElseThrow().states();
      List<RaftState> second = follower.takeStates(Instant.EPOCH, true).orElseThrow().states();

      assertTrue(first.stream().anyMatch(it -> it.node().equals("n1") && it.term() == 5));
      assertTrue(Collections.disjoint(first, second));
    }
  }

  @Test
  void a_follower_with_a_wrong_token_gets_nothing() throws IOException {
    try (StatusFollower follower = follow("wrong")) {
      assertEquals(Optional.empty(), follower.takeStates(Instant.EPOCH, false));
    }
  }
}
