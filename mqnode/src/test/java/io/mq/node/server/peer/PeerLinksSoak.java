package io.mq.node.server.peer;

import static io.mq.node.server.peer.TwoNodes.N1;
import static io.mq.node.server.peer.TwoNodes.N2;
import static io.mq.node.server.peer.TwoNodes.PROMPT_MILLIS;
import static io.mq.node.server.peer.TwoNodes.awaitLog;
import static io.mq.node.server.peer.TwoNodes.identity;
import static io.mq.node.server.peer.TwoNodes.message;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Links notice a close at once, which only an idle machine can show. */
final class PeerLinksSoak {

  private final TwoNodes nodes = new TwoNodes();

  @AfterEach
  void close() throws Exception {
    nodes.closeAll();
  }

  @Test
  void the_sender_notices_at_once_that_the_receiver_has_died() throws Exception {
    TwoNodes.Server n2 = nodes.serveN2(identity(N2, "blue", "secret"), nodes.events2);
    nodes.dialN2(identity(N1, "blue", "secret"), n2.port());
    nodes.events1.await("up n2");

    n2.close();

    long millis = nodes.events1.await("down n2");
    assertTrue(millis < PROMPT_MILLIS, millis + " ms");
  }

  @Test
  void the_receiver_notices_at_once_that_the_sender_has_died() throws Exception {
    nodes.linkN1ToN2("secret", "secret").close();

    long millis = nodes.events2.await("down n1");
    assertTrue(millis < PROMPT_MILLIS, millis + " ms");
  }

  @Test
  void closing_the_links_closes_the_snapshot_connection_at_once() throws Exception {
    PeerLinks links = nodes.linkN1ToN2("secret", "secret");
    links.sendPiece(N2, message("hello"));
    nodes.pieces2.await("n1: hello");
    awaitLog(nodes.log1, "snapshot connection to n2 up");

    long started = System.nanoTime();
    links.close();
    awaitLog(nodes.log2, "snapshot connection from n1 down");

    long millis = Duration.ofNanos(System.nanoTime() - started).toMillis();
    assertTrue(millis < PROMPT_MILLIS, millis + " ms");
  }
}
