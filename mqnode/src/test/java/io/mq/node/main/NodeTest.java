package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Rules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NodeTest {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};

  @TempDir private Path folder;

  @Test
  void messages_survive_a_restart() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.start(1);
      cluster.awaitLeader();
      try (HttpCaller client = cluster.client(1)) {
        assertEquals("201 {\"success\":true}", client.answer("PUT", "/topic", "{\"topic\":\"t\"}"));
        assertEquals(
            "201 {\"success\":true}",
            client.answer("PUT", "/message", "{\"topic\":\"t\",\"message\":\"kept\"}"));
      }

      cluster.stop(1);
      cluster.start(1);
      cluster.awaitLeader();

      try (HttpCaller client = cluster.client(1)) {
        assertEquals(
            "200 {\"success\":true,\"message\":\"kept\"}",
            client.answer("GET", "/message/t", null));
      }
    }
  }

  @Test
  void followers_redirect_to_the_leader() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int follower = leader % 3 + 1;
      String leaderUrl = cluster.address(leader).clientUrl();
      try (HttpCaller atFollower = cluster.client(follower);
          HttpCaller atLeader = cluster.client(leader)) {
        HttpResponse<String> way = atFollower.call("PUT", "/topic", "{\"topic\":\"t\"}");
        assertEquals(307, way.statusCode());
        assertEquals(leaderUrl + "/topic", way.headers().firstValue("Location").orElseThrow());

        assertEquals(
            "201 {\"success\":true}", atLeader.answer("PUT", "/topic", "{\"topic\":\"t\"}"));
        assertEquals(
            "201 {\"success\":true}",
            atLeader.answer("PUT", "/message", "{\"topic\":\"t\",\"message\":\"x\"}"));
        assertEquals(
            "200 {\"success\":true,\"message\":\"x\"}", atLeader.answer("GET", "/message/t", null));
      }
    }
  }

  @Test
  void an_isolated_leader_is_replaced() throws Exception {
    try (TestCluster cluster = TestCluster.withTimeouts(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      try (HttpCaller admin = cluster.admin(leader)) {
        assertEquals(
            200,
            admin
                .call("PUT", "/admin/faults", "{\"faults\":[{\"effect\":\"block\"}]}", TOKEN)
                .statusCode());
        cluster.awaitSuccessorOf(leader);
        admin.call("DELETE", "/admin/faults", null, TOKEN);
        String state = admin.call("GET", "/admin/state", null, TOKEN).body();
        assertTrue(state.contains("\"outgoing\":true,\"incoming\":true"), state);
        assertTrue(state.contains("\"faults\":0"), state);
      }
    }
  }

  @Test
  void the_node_fails_if_its_loop_dies_during_the_start() throws Exception {
    CompletableFuture<Thread> loop = new CompletableFuture<>();
    NodeParts parts =
        new NodeParts() {
          @Override
          Rules rules() {
            return new Rules() {
              @Override
              public boolean mayVote(boolean repairing) {
                loop.complete(Thread.currentThread());
                throw new IllegalStateException("planted");
              }
            };
          }

          @Override
          ReplicaPort replica(ReplicaPort replica) {
            try {
              loop.join().join();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
            return replica;
          }
        };
    Node node =
        Node.start(
            TestCluster.withTimeouts(folder, 1).options(1), line -> {}, parts, Optional.empty());

    assertEquals(
        "thread n1-loop failed: java.lang.IllegalStateException: planted", node.failure().get());
    node.stop();
  }

  @Test
  void an_election_is_dated_before_its_first_follower_even_if_the_leader_reports_it_later()
      throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 2)) {
      cluster.afterLine =
          line -> {
            if (line.matches("n. leader .*")) {
              waitFor("a follower").until(() -> firstTime(cluster, line, false).isPresent());
            }
          };
      cluster.startAll();
      String line = "n" + cluster.awaitLeader();

      Instant elected =
          waitFor("the election")
              .until(() -> firstTime(cluster, line, true), Optional::isPresent)
              .orElseThrow();

      assertFalse(firstTime(cluster, line, false).orElseThrow().isBefore(elected));
    }
  }

  /** Returns when the leader that a line begins with, or else its follower, has first named it. */
  private static Optional<Instant> firstTime(TestCluster cluster, String line, boolean ofLeader)
      throws Exception {
    int leader = line.charAt(1) - '0';
    try (HttpCaller admin = cluster.admin(ofLeader ? leader : 3 - leader)) {
      for (JsonObject event :
          Json.parse(admin.call("GET", "/admin/events", null, TOKEN).body()).objects("events")) {
        NodeEvent read = event.as(NodeEvent.class);
        if (("n" + leader).equals(read.leader())) {
          return Optional.of(Instant.parse(read.at()));
        }
      }
      return Optional.empty();
    }
  }

  @Test
  void leadership_is_transferred_to_the_target() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int target = leader % 3 + 1;
      String body = "{\"target\":\"n" + target + "\"}";
      try (HttpCaller atLeader = cluster.admin(leader);
          HttpCaller atTarget = cluster.admin(target)) {
        HttpResponse<String> way = atTarget.call("POST", "/admin/transfer", body, TOKEN);
        assertEquals(307, way.statusCode());
        assertEquals(
            cluster.address(leader).peerUrl() + "/admin/transfer",
            way.headers().firstValue("Location").orElseThrow());

        assertEquals("202 " + body, atLeader.answer("POST", "/admin/transfer", body, TOKEN));

        assertEquals(target, cluster.awaitSuccessorOf(leader));
      }
    }
  }

  @Test
  void a_stopping_leader_transfers_leadership_first() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();

      cluster.stop(leader);

      List<String> itsLog =
          cluster.log.stream().filter(line -> line.startsWith("n" + leader + " ")).toList();
      String last = itsLog.subList(itsLog.indexOf("n" + leader + " stopping"), itsLog.size()) + "";
      assertTrue(last.matches(".*n" + leader + " follower t\\d+ of n[123].* stopped.*"), last);
    }
  }

  @Test
  void only_the_peer_port_serves_admin_requests_and_requires_credentials() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.start(1);
      try (HttpCaller client = cluster.client(1);
          HttpCaller peer = cluster.admin(1)) {
        for (String path : List.of("/raft", "/admin/state", "/admin/faults")) {
          // mqctl cluster attach follows this redirect to the peer port.
          int expected = path.equals("/admin/state") ? 307 : 404;
          assertEquals(expected, client.call("GET", path, null).statusCode(), path);
          assertEquals(401, peer.call("GET", path, null).statusCode(), path);
        }
        assertEquals(404, peer.call("GET", "/status", null).statusCode());
      }
    }
  }

  @Test
  void a_port_in_use_is_reported_before_data_is_created() throws Exception {
    TestCluster cluster = new TestCluster(folder, 1);
    for (int port : new int[] {cluster.address(1).port(), cluster.address(1).internalPort()}) {
      try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        String why = startFails(cluster.options(1));

        assertEquals(
            "cannot listen on 127.0.0.1:" + other.getLocalPort() + ": Address already in use", why);
        assertFalse(Files.exists(cluster.data(1)));
      }
    }
  }

  @Test
  void data_of_another_cluster_or_node_is_rejected_unchanged() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 2)) {
      cluster.start(1);
      cluster.stop(1);
      byte[] identity = Files.readAllBytes(cluster.data(1).resolve("identity"));

      String otherCluster = startFails(cluster.options(1, "other", false));
      Node.Options two = cluster.options(2);
      String otherNode =
          startFails(
              new Node.Options(
                  two.config(),
                  cluster.data(1),
                  false,
                  false,
                  false,
                  Optional.empty(),
                  two.secrets(),
                  two.sqsCredentials(),
                  two.tls(),
                  two.monitor(),
                  two.users(),
                  false,
                  Bootstrap.NEW));

      assertTrue(otherCluster.contains("n1 of cluster test"), otherCluster);
      assertTrue(otherNode.contains("n1 of cluster test"), otherNode);
      assertArrayEquals(identity, Files.readAllBytes(cluster.data(1).resolve("identity")));
      cluster.start(1);
    }
  }

  @Test
  void a_directory_with_other_files_is_rejected_unchanged() throws Exception {
    TestCluster cluster = new TestCluster(folder, 1);
    Files.createDirectory(cluster.data(1));
    Files.writeString(cluster.data(1).resolve("thesis.tex"), "precious");

    String why = startFails(cluster.options(1));

    assertTrue(why.endsWith("not empty: it contains thesis.tex"), why);
    try (var files = Files.list(cluster.data(1))) {
      assertEquals(List.of(cluster.data(1).resolve("thesis.tex")), files.toList());
    }
  }

  @Test
  void a_file_as_data_directory_is_rejected() throws Exception {
    TestCluster cluster = new TestCluster(folder, 1);
    Files.writeString(cluster.data(1), "x");

    assertTrue(startFails(cluster.options(1)).endsWith(" is a file"));
  }

  @Test
  void a_node_that_lost_its_data_does_not_start() throws Exception {
    TestCluster cluster = new TestCluster(folder, 1);

    String why = startFails(cluster.options(1, "test", true));

    assertTrue(why.contains("must not start without it"), why);
    assertFalse(Files.exists(cluster.data(1)));
  }

  @Test
  void a_failed_start_releases_the_ports() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      Files.writeString(cluster.data(1), "x");
      startFails(cluster.options(1));
      Files.delete(cluster.data(1));

      cluster.start(1);

      assertEquals(1, cluster.awaitLeader());
    }
  }

  private static String startFails(Node.Options options) {
    return assertThrows(
            IOException.class,
            () -> Node.start(options, line -> {}, NodeParts.SOUND, Optional.empty()))
        .getMessage();
  }
}
