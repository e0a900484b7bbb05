package io.mq.node.server.peer;

import static io.mq.node.server.peer.TwoNodes.N1;
import static io.mq.node.server.peer.TwoNodes.N2;
import static io.mq.node.server.peer.TwoNodes.NOT_CONNECTED;
import static io.mq.node.server.peer.TwoNodes.awaitLog;
import static io.mq.node.server.peer.TwoNodes.identity;
import static io.mq.node.server.peer.TwoNodes.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.id.NodeId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Authentication and authorization of peers, over real sockets. */
final class PeerAdmissionTest {

  private final TwoNodes nodes = new TwoNodes();

  @AfterEach
  void close() throws Exception {
    nodes.closeAll();
  }

  @Test
  void links_work_without_a_secret_on_loopback() throws Exception {
    PeerLinks links = nodes.linkN1ToN2(null, null);

    links.send(N2, message("hello"));

    nodes.events2.await("n1: hello");
  }

  @Test
  void a_wrong_secret_is_refused_and_reported_once() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    nodes.dialN2(identity(N1, "blue", "wrong"), port);

    awaitLog(
        nodes.log1,
        "link to n2 at http://127.0.0.1:"
            + port
            + " refused: the proof of the cluster secret is missing or wrong");
    nodes.events1.await("down n2");
    waitForMoreAttempts();

    assertEquals(1, nodes.log1.size(), nodes.log1.toString());
    assertEquals(List.of("down n2"), nodes.events1.all());
    assertEquals(List.of(), nodes.events2.all());
  }

  @Test
  void a_node_of_another_cluster_is_refused() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    nodes.dialN2(identity(N1, "red", "secret"), port);

    awaitLog(
        nodes.log1,
        "link to n2 at http://127.0.0.1:" + port + " refused: this is cluster blue, not red");
    assertEquals(List.of(), nodes.events2.all());
  }

  @Test
  void a_server_that_does_not_know_the_secret_receives_nothing() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", null), nodes.events2).port();
    PeerLinks links = nodes.dialN2(identity(N1, "blue", "secret"), port);

    awaitLog(
        nodes.log1,
        "link to n2 at http://127.0.0.1:"
            + port
            + " refused: the node there does not know the cluster secret");
    links.send(N2, message("private"));

    assertFalse(links.isUp(N2));
    assertEquals(0, nodes.events2.count("n1: private"));
  }

  @Test
  void an_unauthorized_node_receives_reason_and_error_code() throws Exception {
    NodeId n9 = new NodeId(9);
    nodes.authorizer.removed.add(n9);
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    nodes.dialN2(identity(n9, "blue", "secret"), port);

    awaitLog(nodes.log1, "link to n2 at http://127.0.0.1:" + port + " refused: n9 is out");
    awaitLog(nodes.refusals, "n2 NODE_REMOVED");
    assertEquals(List.of(), nodes.visits);
  }

  @Test
  void a_node_that_has_lost_its_data_is_told_so() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    nodes.authorizer.strangers.add(N1);

    nodes.dialN2(identity(N1, "blue", "secret"), port);

    awaitLog(nodes.refusals, "n2 DATA_LOST");
  }

  @Test
  void connects_and_disconnects_are_reported_with_the_peer_url() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    PeerLinks links = nodes.dialN2(identity(N1, "blue", "secret"), port);
    nodes.events2.await("up n1");
    assertEquals(List.of("connected n1 http://127.0.0.1:7"), nodes.visits);

    links.close();
    nodes.events2.await("down n1");
    assertEquals(List.of("connected n1 http://127.0.0.1:7", "disconnected n1"), nodes.visits);
  }

  @Test
  void an_unlisted_peer_gets_a_link_back_until_it_disconnects() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    PeerLinks links = nodes.links();
    nodes.start(links, identity(N1, "blue", "secret"), NOT_CONNECTED, nodes.events1);

    links.peerConnected(N2, "http://127.0.0.1:" + port);
    nodes.events1.await("up n2");
    links.send(N2, message("welcome"));
    nodes.events2.await("n1: welcome");

    links.peerDisconnected(N2);
    nodes.events2.await("down n1");
    assertFalse(links.isUp(N2));
  }

  @Test
  void removed_peers_are_disconnected() throws Exception {
    nodes.linkN1ToN2("secret", "secret");
    nodes.endpoints.getFirst().disconnectRemoved();
    assertTrue(nodes.endpoints.getFirst().isConnected(N1));

    nodes.authorizer.removed.add(N1);
    nodes.endpoints.getFirst().disconnectRemoved();

    nodes.events2.await("down n1");
    awaitLog(nodes.refusals, "n2 NODE_REMOVED");
  }

  @Test
  void a_replayed_connection_is_refused_before_and_after_a_restart() throws Exception {
    TwoNodes.Server n2 = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2);
    byte[] recorded;
    try (RecordingProxy recorder = new RecordingProxy(n2.port())) {
      PeerLinks links = nodes.dialN2(identity(N1, "blue", "secret"), recorder.port());
      nodes.events1.await("up n2");
      links.send(N2, message("vote for n1"));
      nodes.events2.await("n1: vote for n1");
      recorded = recorder.recorded();
      links.close();
      nodes.events2.await("down n1");
    }
    nodes.events2.clear();

    RecordingProxy.replay(recorded, n2.port());
    n2.close();
    RecordedEvents restarted = new RecordedEvents();
    int port = nodes.serveN2(identity(N2, "blue", "secret"), restarted).port();
    RecordingProxy.replay(recorded, port);

    assertEquals(List.of(), nodes.events2.all());
    assertEquals(List.of(), restarted.all());
  }

  @Test
  void requests_without_proof_are_not_upgraded() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    try (HttpCaller http = new HttpCaller(port)) {
      String plain = http.callRaw(12, "GET /raft HTTP/1.1", "Host: localhost");
      String upgrade =
          http.callRaw(
              12,
              "GET /raft HTTP/1.1",
              "Host: localhost",
              "Connection: Upgrade",
              "Upgrade: websocket",
              "Sec-WebSocket-Version: 13",
              "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==");

      assertEquals("HTTP/1.1 401", plain);
      assertEquals("HTTP/1.1 401", upgrade);
    }
    assertEquals(List.of(), nodes.events2.all());
  }

  /** Waits for a few more attempts: the first delays are 10 and 20 ms. */
  private static void waitForMoreAttempts() throws InterruptedException {
    Thread.sleep(150);
  }
}
