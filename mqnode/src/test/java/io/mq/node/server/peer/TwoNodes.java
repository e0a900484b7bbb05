package io.mq.node.server.peer;

import static io.mq.node.Waits.waitFor;

import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Receiver;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiPredicate;

/** Nodes n1 and n2 connected over real sockets, with everything that they report. */
final class TwoNodes {

  static final NodeId N1 = new NodeId(1);
  static final NodeId N2 = new NodeId(2);

  static final BiPredicate<NodeId, ByteBuffer> NOT_CONNECTED = (to, message) -> false;

  /** Well below the timeouts and ping intervals that detect a dead peer. */
  static final long PROMPT_MILLIS = 1_000;

  static final Formats FORMATS = new Formats(Formats.FIRST, Formats.NEWEST);

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /** Decides which peers n2 accepts. */
  final FakeAuthorizer authorizer = new FakeAuthorizer();

  final List<String> visits = Collections.synchronizedList(new ArrayList<>());
  final PeerEndpoint.PeerListener peers =
      new PeerEndpoint.PeerListener() {
        @Override
        public void peerConnected(NodeId peer, String url) {
          visits.add("connected " + peer + " " + url);
        }

        @Override
        public void peerDisconnected(NodeId peer) {
          visits.add("disconnected " + peer);
        }
      };

  final List<PeerEndpoint> endpoints = new ArrayList<>();
  final List<String> refusals = Collections.synchronizedList(new ArrayList<>());
  final RecordedEvents events1 = new RecordedEvents();
  final RecordedEvents events2 = new RecordedEvents();

  /** Received over snapshot connections: pieces by n2, answers by n1. */
  final RecordedEvents pieces2 = new RecordedEvents();

  final RecordedEvents answers1 = new RecordedEvents();
  final List<String> log1 = Collections.synchronizedList(new ArrayList<>());
  final List<String> log2 = Collections.synchronizedList(new ArrayList<>());

  record Server(HttpServer http, int port) {
    void close() {
      http.close();
    }
  }

  PeerLinks linkN1ToN2(String secret1, String secret2) throws Exception {
    int port = serveN2(identity(N2, "blue", secret2), events2).port();
    PeerLinks links = dialN2(identity(N1, "blue", secret1), port);
    events1.await("up n2");
    events2.await("up n1");
    return links;
  }

  Server serveN2(PeerIdentity identity, LinkEvents events) throws Exception {
    return serve(identity, events, 0);
  }

  Server serve(PeerIdentity identity, LinkEvents events, int port) throws Exception {
    return serve(identity, events, pieces2, port);
  }

  Server serve(PeerIdentity identity, LinkEvents events, Receiver pieces, int port)
      throws Exception {
    ListeningPort listening = ListeningPort.bind("127.0.0.1", port);
    PeerEndpoint endpoint =
        new PeerEndpoint(identity, authorizer, peers, events, pieces, log2::add);
    endpoints.add(endpoint);
    HttpServer http =
        HttpServer.start(
            "peer", listening, Set.of(), endpoint.routes(), Limits.ofPeerPort(), log2::add);
    open.push(http);
    return new Server(http, http.port());
  }

  PeerLinks dialN2(PeerIdentity identity, int port) {
    return dialN2(identity, port, events1);
  }

  PeerLinks dialN2(PeerIdentity identity, int port, LinkEvents events) {
    PeerLinks links = links();
    links.setMembers(at(port));
    start(links, identity, NOT_CONNECTED, events);
    return links;
  }

  /** Creates links that {@link #closeAll} closes. */
  PeerLinks links() {
    return closing(new PeerLinks(Optional.empty()));
  }

  /** Like {@link #links()}, with another idle timeout for snapshot connections. */
  PeerLinks links(Duration snapshotIdle) {
    return closing(new PeerLinks(snapshotIdle, Optional.empty()));
  }

  private PeerLinks closing(PeerLinks links) {
    open.push(links);
    return links;
  }

  void start(
      PeerLinks links,
      PeerIdentity identity,
      BiPredicate<NodeId, ByteBuffer> inbound,
      LinkEvents events) {
    links.start(
        identity,
        inbound,
        events,
        answers1,
        (by, code, reason) -> refusals.add(by + " " + code),
        log1::add);
  }

  /** Returns the member URLs if n2 listens on {@code port}. */
  static SortedMap<NodeId, String> at(int port) {
    SortedMap<NodeId, String> urls = new TreeMap<>();
    urls.put(N2, "http://127.0.0.1:" + port);
    return urls;
  }

  /** Delays received messages until the latch is released. */
  static LinkEvents stalling(CountDownLatch stalled, LinkEvents events) {
    return new LinkEvents() {
      @Override
      public void received(NodeId from, ByteBuffer message) {
        try {
          stalled.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
        events.received(from, message);
      }

      @Override
      public void supports(NodeId peer, int newestFormat) {
        events.supports(peer, newestFormat);
      }

      @Override
      public void linkUp(NodeId peer) {
        events.linkUp(peer);
      }

      @Override
      public void linkDown(NodeId peer) {
        events.linkDown(peer);
      }
    };
  }

  static void awaitLog(List<String> log, String line) {
    waitFor(line).until(() -> List.copyOf(log), lines -> lines.contains(line));
  }

  static PeerIdentity identity(NodeId node, String cluster, String secret) {
    return new PeerIdentity(
        node,
        cluster,
        "http://127.0.0.1:7",
        "c0ffee",
        () -> FORMATS,
        Optional.ofNullable(secret).stream().toList(),
        Optional::empty);
  }

  static ByteBuffer message(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  void closeAll() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }
}
