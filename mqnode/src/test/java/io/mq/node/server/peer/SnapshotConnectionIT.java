package io.mq.node.server.peer;

import static io.mq.node.Waits.waitFor;
import static io.mq.node.server.peer.TwoNodes.N1;
import static io.mq.node.server.peer.TwoNodes.N2;
import static io.mq.node.server.peer.TwoNodes.NOT_CONNECTED;
import static io.mq.node.server.peer.TwoNodes.at;
import static io.mq.node.server.peer.TwoNodes.awaitLog;
import static io.mq.node.server.peer.TwoNodes.identity;
import static io.mq.node.server.peer.TwoNodes.message;
import static io.mq.node.server.peer.TwoNodes.stalling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Snapshot connections next to links, over real sockets. */
final class SnapshotConnectionIT {

  private static final String UP_AT_N1 = "snapshot connection to n2 up";
  private static final String DOWN_AT_N1 = "snapshot connection to n2 down";
  private static final String UP_AT_N2 = "snapshot connection from n1 up";
  private static final String DOWN_AT_N2 = "snapshot connection from n1 down";

  private final TwoNodes nodes = new TwoNodes();

  @AfterEach
  void close() throws Exception {
    nodes.closeAll();
  }

  @Test
  void a_piece_opens_a_separate_connection_that_also_carries_the_answer() throws Exception {
    PeerLinks links = nodes.linkN1ToN2("secret", "secret");
    assertFalse(nodes.log1.contains(UP_AT_N1));

    links.sendPiece(N2, message("piece"));
    nodes.pieces2.await("n1: piece");
    nodes.endpoints.getFirst().answerPiece(N1, message("wanted"));
    nodes.answers1.await("n2: wanted");

    awaitLog(nodes.log1, UP_AT_N1);
    awaitLog(nodes.log2, UP_AT_N2);
    assertEquals(List.of("n1: piece"), nodes.pieces2.all());
    assertEquals(List.of("n2: wanted"), nodes.answers1.all());
    assertNoLinkEvents();
  }

  @Test
  void pieces_and_answers_arrive_in_order() throws Exception {
    PeerLinks links = openSnapshotConnection();
    for (int i = 0; i < 100; i++) {
      links.sendPiece(N2, message("p" + i));
      nodes.endpoints.getFirst().answerPiece(N1, message("a" + i));
    }
    nodes.pieces2.await("n1: p99");
    nodes.answers1.await("n2: a99");

    List<String> pieces = nodes.pieces2.all();
    List<String> answers = nodes.answers1.all();
    for (int i = 0; i < 100; i++) {
      assertEquals("n1: p" + i, pieces.get(i + 1));
      assertEquals("n2: a" + i, answers.get(i));
    }
  }

  @Test
  void a_piece_with_the_largest_message_arrives() throws Exception {
    PeerLinks links = openSnapshotConnection();

    links.sendPiece(N2, ByteBuffer.allocate(NodeLimits.MAX_BODY_BYTES));

    nodes.pieces2.await("n1: " + NodeLimits.MAX_BODY_BYTES + " bytes");
  }

  @Test
  void only_the_newest_message_is_kept_while_the_connection_opens() throws Exception {
    ListeningPort listening = ListeningPort.bind("127.0.0.1", 0);
    PeerLinks links = nodes.dialN2(identity(N1, "blue", "secret"), listening.port());

    links.sendPiece(N2, message("first"));
    links.sendPiece(N2, message("newest"));
    PeerEndpoint endpoint =
        new PeerEndpoint(
            identity(N2, "blue", "secret"),
            nodes.authorizer,
            nodes.peers,
            nodes.events2,
            nodes.pieces2,
            nodes.log2::add);
    HttpServer http =
        HttpServer.start(
            "peer", listening, Set.of(), endpoint.routes(), Limits.ofPeerPort(), nodes.log2::add);
    try {
      nodes.pieces2.await("n1: newest");
      assertEquals(List.of("n1: newest"), nodes.pieces2.all());
    } finally {
      http.close();
    }
  }

  @Test
  void when_it_breaks_the_link_stays_up_and_the_next_piece_reconnects() throws Exception {
    PeerLinks links = openSnapshotConnection();

    nodes.endpoints.getFirst().resetSnapshots(N1);
    awaitLog(nodes.log1, DOWN_AT_N1);
    awaitLog(nodes.log2, DOWN_AT_N2);
    nodes.log1.clear();
    nodes.log2.clear();
    links.sendPiece(N2, message("again"));
    nodes.pieces2.await("n1: again");
    awaitLog(nodes.log1, UP_AT_N1);

    links.resetSnapshots(N2);
    awaitLog(nodes.log1, DOWN_AT_N1);
    awaitLog(nodes.log2, DOWN_AT_N2);

    assertTrue(links.isUp(N2));
    assertTrue(nodes.endpoints.getFirst().isConnected(N1));
    assertNoLinkEvents();
  }

  @Test
  void when_the_link_breaks_it_stays_open() throws Exception {
    PeerLinks links = openSnapshotConnection();

    links.reset(N2);
    nodes.events1.await("down n2");
    links.sendPiece(N2, message("over the same"));
    nodes.pieces2.await("n1: over the same");

    assertEquals(1, nodes.log2.stream().filter(UP_AT_N2::equals).count());
    assertFalse(nodes.log2.contains(DOWN_AT_N2));
  }

  @Test
  void when_idle_it_closes_and_the_next_piece_reopens_it() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    PeerLinks links = nodes.links(Duration.ofMillis(100));
    links.setMembers(at(port));
    nodes.start(links, identity(N1, "blue", "secret"), NOT_CONNECTED, nodes.events1);
    nodes.events1.await("up n2");
    nodes.events2.await("up n1");

    links.sendPiece(N2, message("one"));
    awaitLog(nodes.log1, "snapshot connection to n2 closed: not used any more");
    awaitLog(nodes.log2, DOWN_AT_N2);
    links.sendPiece(N2, message("two"));
    nodes.pieces2.await("n1: two");

    assertEquals(List.of("n1: one", "n1: two"), nodes.pieces2.all());
    assertNoLinkEvents();
  }

  @Test
  void unauthorized_peers_are_refused_with_a_reason() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2).port();
    PeerLinks stranger = nodes.dialN2(identity(N1, "blue", "wrong"), port);
    nodes.events1.await("down n2");
    // The link was refused for the same reason, which is logged only once.
    stranger.sendPiece(N2, message("of a stranger"));

    try (HttpCaller http = new HttpCaller(port)) {
      String upgrade =
          http.callRaw(
              12,
              "GET /raft HTTP/1.1",
              "Host: localhost",
              "Mq-Node: n1",
              "Mq-Protocol: " + TwoNodes.FORMATS.version(),
              "Mq-Channel: snapshot",
              "Connection: Upgrade",
              "Upgrade: websocket",
              "Sec-WebSocket-Version: 13",
              "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==");
      assertEquals("HTTP/1.1 401", upgrade);
    }
    PeerLinks friend = nodes.dialN2(identity(N1, "blue", "secret"), port);
    nodes.events2.await("up n1");
    friend.sendPiece(N2, message("of a friend"));
    nodes.pieces2.await("n1: of a friend");
    assertEquals(List.of("n1: of a friend"), nodes.pieces2.all());
  }

  @Test
  void messages_from_a_server_that_does_not_know_the_secret_are_ignored() throws Exception {
    int port = nodes.serveN2(identity(N2, "blue", null), nodes.events2).port();
    PeerLinks links = nodes.links();
    links.setMembers(at(port));
    nodes.start(links, identity(N1, "blue", "secret"), NOT_CONNECTED, nodes.events1);
    nodes.events1.await("down n2");

    nodes.authorizer.admitted.set(0);
    links.sendPiece(N2, message("private"));
    // Links retry as well.
    waitFor("four attempts").until(() -> nodes.authorizer.admitted.get() >= 4);

    assertEquals(List.of(), nodes.pieces2.all());
    assertFalse(nodes.log1.contains(UP_AT_N1));
  }

  @Test
  void removed_peers_are_disconnected_and_cannot_reconnect() throws Exception {
    PeerLinks links = openSnapshotConnection();
    nodes.endpoints.getFirst().disconnectRemoved();
    links.sendPiece(N2, message("still a member"));
    nodes.pieces2.await("n1: still a member");

    nodes.authorizer.removed.add(N1);
    nodes.endpoints.getFirst().disconnectRemoved();
    awaitLog(nodes.log2, DOWN_AT_N2);
    awaitLog(nodes.log1, DOWN_AT_N1);
    nodes.log2.clear();
    links.sendPiece(N2, message("of a former member"));
    awaitLog(nodes.refusals, "n2 NODE_REMOVED");

    assertFalse(nodes.log2.contains(UP_AT_N2));
    assertEquals(0, nodes.pieces2.count("n1: of a former member"));
  }

  @Test
  void the_connection_to_a_former_member_closes_after_a_moment() throws Exception {
    PeerLinks links = openSnapshotConnection();

    links.setMembers(new TreeMap<>());
    awaitLog(nodes.log2, DOWN_AT_N2);
    links.sendPiece(N2, message("lost"));

    assertEquals(List.of("n1: hello"), nodes.pieces2.all());
  }

  @Test
  void closing_the_links_closes_it() throws Exception {
    openSnapshotConnection().close();

    awaitLog(nodes.log2, DOWN_AT_N2);
  }

  @Test
  void pieces_to_a_stalled_receiver_are_dropped_and_do_not_delay_the_link() throws Exception {
    CountDownLatch stalled = new CountDownLatch(1);
    int port =
        nodes
            .serve(
                identity(N2, "blue", "secret"), nodes.events2, stalling(stalled, nodes.pieces2), 0)
            .port();
    PeerLinks links = nodes.dialN2(identity(N1, "blue", "secret"), port);
    nodes.events1.await("up n2");
    links.sendPiece(N2, message("hello"));
    awaitLog(nodes.log1, UP_AT_N1);

    int sent = 800;
    for (int i = 0; i < sent; i++) {
      links.sendPiece(N2, ByteBuffer.allocate(128 << 10));
    }
    links.send(N2, message("heartbeat"));
    nodes.events2.await("n1: heartbeat");
    assertEquals(List.of(), nodes.pieces2.all());

    stalled.countDown();
    while (nodes.pieces2.count("n1: after") == 0) {
      links.sendPiece(N2, message("after"));
      Thread.sleep(5);
    }
    long arrived = nodes.pieces2.count("n1: " + (128 << 10) + " bytes");
    assertTrue(arrived > 0 && arrived < sent, arrived + " of " + sent);
    assertFalse(nodes.log2.contains(DOWN_AT_N2));
  }

  @Test
  void pieces_and_answers_to_unknown_peers_are_dropped() throws Exception {
    PeerLinks links = nodes.linkN1ToN2("secret", "secret");

    links.sendPiece(new NodeId(3), message("lost"));
    nodes.endpoints.getFirst().answerPiece(N1, message("answer to nothing"));
    links.sendPiece(N2, message("hello"));
    nodes.pieces2.await("n1: hello");

    assertEquals(List.of(), nodes.answers1.all());
    assertNoLinkEvents();
  }

  /** Opens a snapshot connection and sends "hello" over it. */
  private PeerLinks openSnapshotConnection() throws Exception {
    PeerLinks links = nodes.linkN1ToN2("secret", "secret");
    links.sendPiece(N2, message("hello"));
    nodes.pieces2.await("n1: hello");
    awaitLog(nodes.log1, UP_AT_N1);
    return links;
  }

  private void assertNoLinkEvents() {
    assertEquals(List.of("up n2"), nodes.events1.all());
    assertEquals(List.of("up n1"), nodes.events2.all());
    assertEquals(List.of("connected n1 http://127.0.0.1:7"), nodes.visits);
  }
}
