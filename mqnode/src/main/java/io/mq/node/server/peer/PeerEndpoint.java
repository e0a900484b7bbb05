package io.mq.node.server.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.javalin.websocket.WsBinaryMessageContext;
import io.javalin.websocket.WsContext;
import io.mq.node.replica.link.Greeter;
import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.replica.link.Receiver;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.node.server.tls.Certificates;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import io.mq.shared.wire.Headers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.eclipse.jetty.websocket.api.Callback;
import org.eclipse.jetty.websocket.api.Session;

/**
 * Accepts connections from peers on {@code /raft} of the peer port. A peer is authenticated before
 * the WebSocket upgrade, and counts as connected once its first message has answered the challenge.
 * Thread-safe.
 */
public final class PeerEndpoint {

  /** The path that peers connect to. */
  public static final String PATH = "/raft";

  /** Decides which authenticated peers may connect. Thread-safe. */
  public interface Authorizer {

    /**
     * Checks a peer that wants to connect.
     *
     * @param greeting see {@link Greeter}; empty if it is missing or not authentic
     * @throws ApiException if it may not connect
     */
    void authorize(NodeId peer, Optional<String> greeting) throws ApiException;

    /** Returns the greeting for a peer that has been checked, whether it may connect or not. */
    Optional<String> greet(NodeId peer);

    /** Returns true if a connected peer may stay connected under the current configuration. */
    boolean isAuthorized(NodeId peer);

    /** Receives the new addresses of all connected peers that have moved, after any change. */
    default void moved(SortedMap<NodeId, MemberAddress> addresses) {}

    /** Returns the URL of a peer, if this node knows one. */
    Optional<String> url(NodeId peer);
  }

  /** Called when peers open and close their links to this node. */
  public interface PeerListener {

    /** Called after a peer has connected; {@code url} is where other nodes reach it. */
    void peerConnected(NodeId peer, String url);

    /** Called after the connection of a peer has closed. */
    void peerDisconnected(NodeId peer);
  }

  /** What the upgrade request of a connection has established. */
  private record Admitted(
      NodeId peer,
      String url,
      Optional<MemberAddress> movedTo,
      int newestFormat,
      Channel channel,
      String confirmation) {}

  private static final String VERIFIED_PEER = "mq-peer";

  private static final String CONFIRMED = "mq-confirmed";
  private static final String LISTENER = "mq-listener";

  /** Timeout for the first message of a peer. */
  private static final int CONFIRM_MILLIS = 2_000;

  private static final int MAX_CONFIRMATION_BYTES = 1 << 10;

  /** Fits a full batch, or a single entry with the largest allowed body. */
  private static final int MAX_MESSAGE_BYTES = 16 << 20;

  /** Must exceed the ping interval of {@link PeerLinks}. */
  private static final Duration IDLE = Duration.ofSeconds(20);

  private final Authorizer authorizer;
  private final Handshake handshake;
  private final PeerListener peers;
  private final LinkEvents events;
  private final Receiver pieces;
  private final ConnectionLog log;
  private final Map<NodeId, InboundConnection> links = new ConcurrentHashMap<>();
  private final Map<NodeId, InboundConnection> snapshots = new ConcurrentHashMap<>();
  private final Map<NodeId, InboundConnection> pipes = new ConcurrentHashMap<>();
  private volatile Function<NodeId, Pipe.Listener> pipeListeners;

  /**
   * Creates an endpoint for peers that know the cluster secret.
   *
   * @param peers called before {@code events}
   * @param events receives link events and messages
   * @param pieces receives snapshot pieces
   * @param log receives a line when a peer connects, disconnects or is refused
   */
  public PeerEndpoint(
      PeerIdentity self,
      Authorizer authorizer,
      PeerListener peers,
      LinkEvents events,
      Receiver pieces,
      ConnectionLog log) {
    this.authorizer = authorizer;
    this.peers = peers;
    this.handshake = new Handshake(self);
    this.events = events;
    this.pieces = pieces;
    this.log = log;
  }

  /** Returns the route to which peers connect. */
  public List<Route> routes() {
    Route.Serving socket =
        new Route.Serving.WebSocket(
            MAX_MESSAGE_BYTES,
            IDLE,
            link -> {
              link.onConnect(this::opened);
              link.onBinaryMessage(this::received);
              link.onClose(this::closed);
              link.onError(this::closed);
            });
    // The handler authenticates: its answer to the peer's proof is a part of the handshake.
    Route.Handler admit = Route.Handler.blocking(this::admit);
    return List.of(Route.exempt(Route.Method.GET, PATH, socket, Access.ALL_RIGHTS, admit));
  }

  /**
   * Sends a message without blocking, or drops it. Returns false if {@code to} is not connected.
   */
  public boolean send(NodeId to, ByteBuffer message) {
    return send(links, to, message);
  }

  /** Acknowledges a snapshot piece. The acknowledgement may be lost. */
  public void answerPiece(NodeId to, ByteBuffer message) {
    send(snapshots, to, message);
  }

  private static boolean send(
      Map<NodeId, InboundConnection> connections, NodeId to, ByteBuffer message) {
    InboundConnection connection = connections.get(to);
    if (connection == null) {
      return false;
    }
    connection.send(message);
    return true;
  }

  /** Accepts pipes from now on, each with a listener of its own. */
  public void acceptPipes(Function<NodeId, Pipe.Listener> listeners) {
    pipeListeners = listeners;
  }

  /** Returns true if {@code peer} has a link to this node. */
  public boolean isConnected(NodeId peer) {
    return links.containsKey(peer);
  }

  /** Closes the link of {@code peer} abruptly, if it has one. */
  public void reset(NodeId peer) {
    reset(links, peer);
  }

  /** Closes the connection on which {@code peer} sends snapshots, if it has one. */
  public void resetSnapshots(NodeId peer) {
    reset(snapshots, peer);
  }

  private static void reset(Map<NodeId, InboundConnection> connections, NodeId peer) {
    InboundConnection connection = connections.get(peer);
    if (connection != null) {
      connection.close();
    }
  }

  /** Disconnects peers that are no longer authorized. */
  public void disconnectRemoved() {
    for (Channel channel : Channel.values()) {
      for (var connection : connections(channel).entrySet()) {
        if (!authorizer.isAuthorized(connection.getKey())) {
          connection.getValue().close();
        }
      }
    }
  }

  private HttpResponse admit(HttpRequest request) throws ApiException {
    Handshake.Hello hello = request::header;
    // Without a node id there is nothing to verify. Answers alike with and without a cluster
    // secret.
    Optional<Handshake.Refusal> refusal =
        hello.get(Handshake.NODE) == null
            ? Optional.of(new Handshake.Refusal(true, "missing header " + Handshake.NODE))
            : handshake.refuse(hello, request.isFromLoopback());
    if (refusal.isPresent()) {
      Handshake.Refusal no = refusal.get();
      request.setResponseHeader(Headers.REASON, no.reason());
      throw new ApiException(
          no.unauthenticated() ? ErrorCode.UNAUTHORIZED : ErrorCode.BAD_REQUEST, no.reason());
    }
    NodeId peer = NodeId.parse(hello.get(Handshake.NODE)).orElseThrow();
    String url = hello.get(Handshake.URL);
    Optional<MemberAddress> moved = handshake.announced(hello);
    try {
      if (request.isSecure()) {
        requireCertificate(
            request,
            peer,
            moved.map(MemberAddress::peerUrl).or(() -> authorizer.url(peer)).orElse(url));
      }
      authorizer.authorize(
          peer, handshake.greeting(hello, true, request.header(Handshake.STORAGE)));
    } catch (ApiException no) {
      request.setResponseHeader(Headers.REASON, no.getMessage());
      throw no;
    } finally {
      authorizer
          .greet(peer)
          .ifPresent(text ->
              request.setResponseHeader(
                  Handshake.STORAGE, handshake.signGreeting(hello, false, text)));
    }
    if (request.header("Sec-WebSocket-Version") == null) {
      throw ApiException.badRequest(PATH + " accepts WebSocket connections only");
    }
    int newestFormat = Formats.parse(hello.get(Handshake.VERSION)).orElseThrow().newest();
    String challenge = Handshake.nonce();
    String confirmation = handshake.confirmation(hello, challenge);
    request.setAttribute(
        VERIFIED_PEER,
        new Admitted(peer, url, moved, newestFormat, servedChannel(hello), confirmation));
    return HttpResponse.empty(101)
        .header(Handshake.CHALLENGE, challenge)
        .header(Handshake.PROOF, handshake.answer(hello, challenge));
  }

  private Channel servedChannel(Handshake.Hello hello) throws ApiException {
    Channel channel = Channel.of(hello.get(Handshake.CHANNEL)).orElseThrow();
    if (channel == Channel.FORWARD && pipeListeners == null) {
      throw new ApiException(ErrorCode.BUSY, "this node is starting");
    }
    return channel;
  }

  /** The handshake has verified the certificate, but cannot know whose name it must have. */
  private static void requireCertificate(HttpRequest request, NodeId peer, String url)
      throws ApiException {
    if (request.clientCertificate().filter(own -> Certificates.isFor(own, url)).isEmpty()) {
      throw new ApiException(
          ErrorCode.UNAUTHORIZED,
          peer + " needs a certificate from a CA that this node trusts, for the host of " + url);
    }
  }

  private void opened(WsContext link) {
    link.session.setMaxBinaryMessageSize(MAX_CONFIRMATION_BYTES);
    CompletableFuture.delayedExecutor(CONFIRM_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (!isCurrent(link)) {
            link.session.disconnect();
          }
        });
  }

  private void received(WsBinaryMessageContext message) {
    if (message.attribute(CONFIRMED) != null) {
      receiver(message).received(admitted(message).peer(), copy(message.data()));
    } else if (Handshake.isSame(
        admitted(message).confirmation(), UTF_8.decode(message.data()).toString())) {
      message.attribute(CONFIRMED, true);
      message.session.setMaxBinaryMessageSize(MAX_MESSAGE_BYTES);
      connected(message);
    } else {
      message.session.disconnect();
    }
  }

  private void connected(WsContext link) {
    NodeId peer = admitted(link).peer();
    Channel channel = admitted(link).channel();
    InboundConnection now = new InboundConnection(link);
    InboundConnection before = connections(channel).put(peer, now);
    if (before != null) {
      // The peer has reconnected, so the end of the old connection is not reported.
      before.close();
    } else {
      log.debug(channel.title() + " from " + peer + " up");
    }
    if (channel == Channel.LINK) {
      reportMoves();
      peers.peerConnected(peer, admitted(link).url());
      events.supports(peer, admitted(link).newestFormat());
      events.linkUp(peer);
    } else if (channel == Channel.FORWARD) {
      Pipe.Listener listener = pipeListeners.apply(peer);
      link.attribute(LISTENER, listener);
      listener.opened(now);
    }
  }

  private void closed(WsContext link) {
    Optional.ofNullable(link.<Pipe.Listener>attribute(LISTENER)).ifPresent(Pipe.Listener::closed);
    NodeId peer = admitted(link).peer();
    Channel channel = admitted(link).channel();
    InboundConnection connection = connections(channel).get(peer);
    if (!isCurrent(link) || !connections(channel).remove(peer, connection)) {
      return;
    }
    log.debug(channel.title() + " from " + peer + " down");
    if (channel == Channel.LINK) {
      reportMoves();
      peers.peerDisconnected(peer);
      events.linkDown(peer);
    }
  }

  /** Synchronized, so that the last report is of the last change. */
  private synchronized void reportMoves() {
    SortedMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    links.forEach((peer, link) -> link.movedTo.ifPresent(address -> addresses.put(peer, address)));
    authorizer.moved(addresses);
  }

  private boolean isCurrent(WsContext link) {
    InboundConnection connection = connections(admitted(link).channel()).get(admitted(link).peer());
    return connection != null && connection.isOf(link);
  }

  private Map<NodeId, InboundConnection> connections(Channel channel) {
    return switch (channel) {
      case LINK -> links;
      case SNAPSHOT -> snapshots;
      case FORWARD -> pipes;
    };
  }

  private Receiver receiver(WsContext link) {
    return switch (admitted(link).channel()) {
      case LINK -> events;
      case SNAPSHOT -> pieces;
      case FORWARD -> (_, message) -> link.<Pipe.Listener>attribute(LISTENER).received(message);
    };
  }

  private static Admitted admitted(WsContext link) {
    Admitted admitted = link.attribute(VERIFIED_PEER);
    if (admitted == null) {
      throw new IllegalStateException("connection without a verified peer");
    }
    return admitted;
  }

  private static ByteBuffer copy(ByteBuffer message) {
    ByteBuffer copy = ByteBuffer.allocate(message.remaining());
    return copy.put(message).flip();
  }

  /** A connection opened by a peer, with a bounded send queue. Thread-safe. */
  private static final class InboundConnection implements Pipe {

    private final WsContext link;
    private final Optional<MemberAddress> movedTo;
    private final AtomicLong queuedBytes = new AtomicLong();

    InboundConnection(WsContext link) {
      this.link = link;
      this.movedTo = admitted(link).movedTo();
    }

    boolean isOf(WsContext other) {
      return link.equals(other);
    }

    /**
     * Queues a message without blocking. Drops it if the queue is full or the connection closed.
     */
    void send(ByteBuffer message) {
      int bytes = message.remaining();
      Session session = link.session;
      if (queuedBytes.addAndGet(bytes) > Channel.MAX_QUEUED_BYTES || !session.isOpen()) {
        queuedBytes.addAndGet(-bytes);
        return;
      }
      session.sendBinary(
          message.duplicate(),
          Callback.from(
              () -> queuedBytes.addAndGet(-bytes), failed -> queuedBytes.addAndGet(-bytes)));
    }

    @Override
    public void send(ByteBuffer message, Runnable whenSent) {
      link.session.sendBinary(
          message,
          Callback.from(
              whenSent,
              _ -> {
                close();
                whenSent.run();
              }));
    }

    @Override
    public void close() {
      link.session.disconnect();
    }
  }
}
