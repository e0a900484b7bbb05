package io.mq.node.server.peer;

import io.mq.node.replica.link.Greeter;
import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.Receiver;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TlsSettings;
import io.mq.shared.client.NoDelaySocketFactory;
import io.mq.shared.id.NodeId;
import io.mq.shared.tls.TlsErrors;
import io.mq.shared.tls.TlsSockets;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import okhttp3.ConnectionSpec;
import okhttp3.Dispatcher;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;

/**
 * The links from this node to its peers. Thread-safe.
 *
 * <p>This node connects to every member of the replicated configuration. It also connects back to
 * peers that have connected to it but are missing from its configuration, because one of the two
 * configurations may be out of date.
 *
 * <p>Each of two peers connects to the other, and both connections carry messages in both
 * directions. A message prefers the connection that its receiver has opened: there the sending
 * thread writes to the socket itself, which saves two thread switches in each direction on the path
 * of every put.
 *
 * <p>Snapshots use separate connections, which are opened on demand. Raft messages therefore never
 * wait behind snapshot pieces, and a broken snapshot connection does not count as a broken link.
 */
public final class PeerLinks implements Links, PeerEndpoint.PeerListener, AutoCloseable {

  /** How long links to former members stay open, so that these learn of their removal. */
  private static final long LINGER_MILLIS = 1_000;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration UPGRADE_TIMEOUT = Duration.ofSeconds(2);

  /** The first handshakes of a process are slow. */
  private static final Duration TLS_UPGRADE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PING_INTERVAL = Duration.ofSeconds(5);

  /** Much longer than the pauses while a snapshot is being sent. */
  private static final Duration SNAPSHOT_IDLE = Duration.ofSeconds(10);

  /** The outbound connections to one peer. */
  private record Peer(
      PeerConnector connector,
      OutboundLink link,
      SnapshotConnection snapshots,
      AtomicReference<WebSocket> pipe) {

    void close() {
      link.close();
      snapshots.close();
      replacePipe(null);
    }

    void replacePipe(WebSocket next) {
      Optional.ofNullable(pipe.getAndSet(next)).ifPresent(WebSocket::cancel);
    }
  }

  /** Called when a peer refuses this node and retrying cannot help. */
  public interface RefusalListener {

    /**
     * Handles a refusal by {@code by}.
     *
     * @param code {@link ErrorCode#NODE_REMOVED} or {@link ErrorCode#DATA_LOST}
     */
    void refused(NodeId by, ErrorCode code, String reason);
  }

  private final Duration snapshotIdle;
  private final ScheduledExecutorService timer;
  private final OkHttpClient client;

  /** Copy-on-write; replaced while holding {@code this}. */
  private volatile Map<NodeId, Peer> peers = Map.of();

  private volatile BiPredicate<NodeId, ByteBuffer> inbound = (to, message) -> false;
  private SortedMap<NodeId, String> members = new TreeMap<>();
  private SortedMap<NodeId, String> fallbacks = new TreeMap<>();

  /** URLs of the peers that have a link to this node, members or not. */
  private final SortedMap<NodeId, String> connected = new TreeMap<>();

  private BiFunction<NodeId, List<String>, Peer> opener;
  private Greeter greeter = Greeter.SILENT;

  /** Creates links that drop every message until {@link #start} is called. */
  public PeerLinks(Optional<NodeTls> tls) {
    this(SNAPSHOT_IDLE, tls);
  }

  /** Closes snapshot connections that have been idle for {@code snapshotIdle}. */
  PeerLinks(Duration snapshotIdle, Optional<NodeTls> tls) {
    this.snapshotIdle = snapshotIdle;
    timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("peer-redial").factory());
    // A WebSocket occupies its call for as long as it is open, so the default limits on concurrent
    // calls would limit the number of peers.
    Dispatcher dispatcher = new Dispatcher();
    dispatcher.setMaxRequests(Integer.MAX_VALUE);
    dispatcher.setMaxRequestsPerHost(Integer.MAX_VALUE);
    OkHttpClient.Builder builder =
        new OkHttpClient.Builder()
            .dispatcher(dispatcher)
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .protocols(List.of(Protocol.HTTP_1_1))
            .socketFactory(new NoDelaySocketFactory())
            .connectTimeout(CONNECT_TIMEOUT)
            .callTimeout(UPGRADE_TIMEOUT)
            // Per-operation timeouts are costly and would close slow links. Pings detect dead
            // peers.
            .readTimeout(Duration.ZERO)
            .writeTimeout(Duration.ZERO)
            .pingInterval(PING_INTERVAL)
            .retryOnConnectionFailure(false)
            .followRedirects(false)
            .addInterceptor(PeerLinks::uncompressed);
    tls.ifPresent(certificates -> secure(builder, certificates));
    client = builder.build();
  }

  private void secure(OkHttpClient.Builder builder, NodeTls tls) {
    boolean isOptional = tls.mode() == TlsSettings.Mode.OPTIONAL;
    TlsSockets.install(builder, tls::context)
        .callTimeout(TLS_UPGRADE_TIMEOUT)
        .addInterceptor(chain -> withTls(chain, isOptional));
    tls.onChange(() -> peers.values().forEach(peer -> peer.link().renew()));
    tls.afterGrace(this::closeOutdated);
  }

  /**
   * The addresses of members do not say who has TLS, so this tries it. Optional TLS falls back for
   * a peer that has none, but not for a bad certificate, which must show before TLS is required.
   */
  private static Response withTls(Interceptor.Chain chain, boolean isOptional) throws IOException {
    Request plain = chain.request();
    try {
      return chain.proceed(
          plain
              .newBuilder()
              .url(plain.url().newBuilder().scheme("https").port(plain.url().port()).build())
              .build());
    } catch (IOException e) {
      if (isOptional && TlsErrors.isPlainServer(e)) {
        return chain.proceed(plain);
      }
      throw e;
    }
  }

  /** A link that could not be renewed may lead to a node that is no longer trusted. */
  private void closeOutdated() {
    for (Peer peer : peers.values()) {
      if (peer.link().isOutdated()) {
        peer.link().reset();
        peer.snapshots().reset();
        peer.replacePipe(null);
      }
    }
  }

  /** Disables compression, which costs more than it saves on a local network. */
  private static Response uncompressed(Interceptor.Chain chain) throws IOException {
    return chain.proceed(
        chain.request().newBuilder().removeHeader("Sec-WebSocket-Extensions").build());
  }

  /**
   * Connects to every member and keeps the links up.
   *
   * @param inbound sends a message over the connection that the peer has opened; returns false if
   *     there is none
   * @param events receives link events and messages
   * @param snapshotAnswers receives acknowledgements of snapshot pieces
   * @param refusals called when a peer refuses this node permanently
   * @param log receives a line whenever a link opens, closes or is refused
   */
  public synchronized void start(
      PeerIdentity self,
      BiPredicate<NodeId, ByteBuffer> inbound,
      LinkEvents events,
      Receiver snapshotAnswers,
      RefusalListener refusals,
      ConnectionLog log) {
    this.inbound = inbound;
    Handshake handshake = new Handshake(self);
    opener =
        (peer, urls) -> {
          PeerConnector connector = new PeerConnector(peer, urls, handshake, greeter, client, log);
          return new Peer(
              connector,
              new OutboundLink(connector, timer, events, refusals, log),
              new SnapshotConnection(connector, timer, snapshotIdle, snapshotAnswers, log),
              new AtomicReference<>());
        };
    reconcile();
  }

  /**
   * Replaces the set of members. Links to former members close after a short delay.
   *
   * @param peerUrls peer URLs of the other members, such as {@code http://127.0.0.1:18001}
   */
  public synchronized void setMembers(SortedMap<NodeId, String> peerUrls) {
    members = new TreeMap<>(peerUrls);
    reconcile();
    later(this::closeUnused);
  }

  /** Returns how many peers this node keeps links to. */
  public int count() {
    return peers.size();
  }

  /** Sets who greets the peers that this node dials. Call it before {@link #start}. */
  public synchronized void setGreeter(Greeter greeter) {
    this.greeter = greeter;
  }

  /** Sets a second URL for members, which is tried while the first does not lead to them. */
  public synchronized void setFallbacks(SortedMap<NodeId, String> peerUrls) {
    fallbacks = new TreeMap<>(peerUrls);
    reconcile();
  }

  /** Opens all links again, so that the peers get a new handshake. */
  public synchronized void reopen() {
    peers.values().forEach(Peer::close);
    peers = Map.of();
    reconcile();
  }

  /** Sends the current greeting to all peers, without opening the links again. */
  public void greetAgain() {
    peers.values().forEach(peer -> peer.connector().greetAgain());
  }

  /** Returns why the link that this node opens to {@code peer} is down, if that is known. */
  public Optional<String> problem(NodeId peer) {
    return find(peer)
        .filter(known -> !known.link().isUp())
        .flatMap(known -> known.connector().problem());
  }

  /** Runs {@code action} once links to former members may close. */
  public void later(Runnable action) {
    try {
      var _ = timer.schedule(action, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The links are closing, which makes the action unnecessary.
    }
  }

  @Override
  public synchronized void peerConnected(NodeId peer, String url) {
    connected.put(peer, url);
    reconcile();
  }

  @Override
  public synchronized void peerDisconnected(NodeId peer) {
    connected.remove(peer);
    later(this::closeUnused);
  }

  /** The URLs of the configuration take precedence over those that the peers report. */
  private SortedMap<NodeId, String> wanted() {
    TreeMap<NodeId, String> wanted = new TreeMap<>(connected);
    wanted.putAll(members);
    return wanted;
  }

  private void reconcile() {
    if (opener == null || timer.isShutdown()) {
      return;
    }
    Map<NodeId, Peer> next = new TreeMap<>(peers);
    List<Peer> opened = new ArrayList<>();
    wanted()
        .forEach((peer, url) -> {
          Peer before = next.get(peer);
          List<String> urls = Stream.of(url, fallbacks.getOrDefault(peer, url)).distinct().toList();
          if (before == null || !before.connector().keepsUrl(urls)) {
            Peer now = opener.apply(peer, urls);
            next.put(peer, now);
            opened.add(now);
            if (before != null) {
              before.close();
            }
          }
        });
    peers = next;
    opened.forEach(peer -> peer.link().dial());
  }

  private synchronized void closeUnused() {
    Map<NodeId, Peer> next = new TreeMap<>(peers);
    SortedMap<NodeId, String> wanted = wanted();
    peers.forEach((node, peer) -> {
      if (!wanted.containsKey(node)) {
        peer.close();
        next.remove(node);
      }
    });
    peers = next;
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    if (inbound.test(to, message)) {
      return;
    }
    Peer peer = peers.get(to);
    if (peer != null) {
      peer.link().send(message);
    }
  }

  /** Sends a snapshot piece, or drops it. Opens a connection if there is none. */
  public void sendPiece(NodeId to, ByteBuffer message) {
    find(to).ifPresent(known -> known.snapshots().send(message));
  }

  /** Opens a pipe to a peer, and closes an earlier one. */
  public void openPipe(NodeId to, Pipe.Listener listener) {
    Peer peer = peers.get(to);
    if (peer == null) {
      listener.closed();
    } else {
      peer.replacePipe(peer.connector().dial(Channel.FORWARD, new OutboundPipe(listener)));
    }
  }

  /** Returns true if the link that this node opens to {@code peer} is up. */
  public boolean isUp(NodeId peer) {
    return find(peer).filter(known -> known.link().isUp()).isPresent();
  }

  /** Closes the link to {@code peer} abruptly, if there is one. It reconnects. */
  public void reset(NodeId peer) {
    find(peer).ifPresent(known -> known.link().reset());
  }

  /** Closes the connection on which {@code peer} is sent snapshots, if there is one. */
  public void resetSnapshots(NodeId peer) {
    find(peer).ifPresent(known -> known.snapshots().reset());
  }

  private Optional<Peer> find(NodeId peer) {
    return Optional.ofNullable(peers.get(peer));
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    peers.values().forEach(Peer::close);
    client.dispatcher().executorService().shutdown();
    client.connectionPool().evictAll();
  }
}
