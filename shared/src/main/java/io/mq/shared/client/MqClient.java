package io.mq.shared.client;

import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A client of a cluster. It keeps the nodes' URLs, the last known leader and the connections; use
 * an {@link MqSession} for each request in flight. Share one client among all threads: puts, gets,
 * leases and acknowledgements that wait at the same time then travel in one request. Thread-safe.
 */
public final class MqClient implements AutoCloseable {

  /** Sessions that are not closed in time expire later. */
  private static final long CLOSE_TIMEOUT_MILLIS = 100;

  private static final long STATUS_TIMEOUT_MILLIS = 500;

  /** Far more than a cluster has nodes. Redirects may name any number of them over time. */
  private static final int MAX_LANES = 256;

  private static final long IDLE_THREAD_SECONDS = 2;

  private volatile List<String> urls;
  private final ClientSettings settings;
  private final Http http;
  private final AtomicReference<String> leader = new AtomicReference<>();
  private final AtomicInteger next = new AtomicInteger();
  private final Set<Long> sessions = ConcurrentHashMap.newKeySet();
  private final Map<String, Lane> lanes = new ConcurrentHashMap<>();
  private final Set<PutBuffer> sendingBuffers = ConcurrentHashMap.newKeySet();
  private final Set<Callbacks> runningCallbacks = ConcurrentHashMap.newKeySet();
  private final Set<MqConsumer> consumers = ConcurrentHashMap.newKeySet();
  private boolean takesConsumers = true;
  private volatile boolean isClosed;
  private Executor senders;

  /**
   * Creates a client, which connects on demand.
   *
   * @param urls of the client ports, without a trailing slash, at least one
   */
  public MqClient(List<String> urls, ClientSettings settings) {
    this.settings = settings;
    this.http =
        new Http(
            settings.connectTimeoutMillis(),
            settings.maxIdleConnections(),
            settings.credentials(),
            settings.dialer());
    setUrls(urls);
  }

  /** Replaces the URLs of the nodes, after the cluster has changed. */
  public void setUrls(List<String> newUrls) {
    if (newUrls.isEmpty()) {
      throw new IllegalArgumentException("a client needs the URL of at least one node");
    }
    urls = List.copyOf(newUrls);
  }

  /**
   * Replaces the URLs of the nodes.
   *
   * @deprecated use {@link #setUrls}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of every client.
  public void ask(List<String> newUrls) {
    setUrls(newUrls);
  }

  /** Starts a consumer with the default settings. */
  public MqConsumer consume(String topic, MqConsumer.Handler handler) {
    return consume(topic, ConsumerSettings.DEFAULT, handler);
  }

  /**
   * Starts to pass the messages of a topic to a handler, in the background.
   *
   * @throws IllegalStateException if this client is closed
   */
  public synchronized MqConsumer consume(
      String topic, ConsumerSettings how, MqConsumer.Handler handler) {
    if (!takesConsumers) {
      throw new IllegalStateException("the client is closed");
    }
    MqConsumer consumer =
        new MqConsumer(this, Objects.requireNonNull(topic), how, Objects.requireNonNull(handler));
    consumers.add(consumer);
    consumer.start();
    return consumer;
  }

  /** Returns the consumers that have not ended. */
  Set<MqConsumer> consumers() {
    return consumers;
  }

  /** Returns a session, whose requests take effect exactly once. */
  public MqSession session() {
    return session(settings.deadlineMillis());
  }

  /** Returns a session with another timeout. */
  public MqSession session(int timeoutMillis) {
    return new MqSession(this, timeoutMillis, true);
  }

  /**
   * Returns an object that sends requests without a session, like any HTTP client. If a request was
   * sent and not answered, it is not retried and its outcome is unknown.
   */
  public MqSession withoutSession() {
    return new MqSession(this, settings.deadlineMillis(), false);
  }

  ClientSettings settings() {
    return settings;
  }

  Http http() {
    return http;
  }

  /** Returns the ids of the open sessions. */
  Set<Long> sessions() {
    return sessions;
  }

  /** Returns the way to a node for operations that may share requests. */
  Lane lane(String url) {
    Lane lane = lanes.get(url);
    if (lane != null) {
      return lane;
    }
    if (lanes.size() >= MAX_LANES) {
      lanes.clear(); // Those in use still serve the operations that they have.
    }
    return lanes.computeIfAbsent(url, node -> new Lane(node, http, this::inBackground));
  }

  /** Runs a task on a daemon thread. A client that one thread uses in turn starts none. */
  synchronized void inBackground(Runnable task) {
    if (senders == null) {
      senders =
          new ThreadPoolExecutor(
              0,
              Integer.MAX_VALUE,
              IDLE_THREAD_SECONDS,
              TimeUnit.SECONDS,
              new SynchronousQueue<>(),
              Thread.ofPlatform().daemon().name("mq-sender-", 0).factory());
    }
    senders.execute(task);
  }

  /** Returns the buffers that {@link #close} has to wait for. */
  Set<PutBuffer> sendingBuffers() {
    return sendingBuffers;
  }

  /** Returns the callbacks that {@link #close} has to wait for. */
  Set<Callbacks> runningCallbacks() {
    return runningCallbacks;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Returns the leader if known, else one node after the other. */
  String target() {
    String known = leader.get();
    return known != null ? known : url(next.get());
  }

  /**
   * Finds the leader among nodes that do not redirect by asking each for {@code GET /status}.
   * Returns false if there is none.
   */
  boolean findLeader(long timeoutMillis) {
    if (!settings.asksForLeader() || leader.get() != null) {
      return true;
    }
    List<CompletableFuture<Optional<Claim>>> claims = new ArrayList<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (String url : urls) {
        claims.add(CompletableFuture.supplyAsync(() -> claim(url, timeoutMillis), threads));
      }
    }
    Optional<Claim> latest =
        claims.stream()
            .flatMap(claim -> claim.join().stream())
            .max(Comparator.comparingLong(Claim::term));
    latest.ifPresent(claim -> leader.set(claim.url()));
    return latest.isPresent();
  }

  /** A node that reports to be the leader. */
  private record Claim(String url, long term) {}

  private Optional<Claim> claim(String url, long timeoutMillis) {
    try {
      HttpRequest request = HttpRequest.of("GET", "/status");
      JsonObject status =
          http.send(url, request, Math.min(timeoutMillis, STATUS_TIMEOUT_MILLIS)).json();
      return status.text("role", "").equalsIgnoreCase("leader")
          ? Optional.of(new Claim(url, status.number("term", 0)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void learnLeader(String url) {
    leader.set(url);
  }

  /** Stops using a node that failed, and tries another one next. */
  void leave(String url) {
    boolean wasLeader = leader.compareAndSet(url, null);
    int position = next.get();
    if (!wasLeader || url(position).equals(url)) {
      next.compareAndSet(position, position + 1);
    }
  }

  private String url(int position) {
    List<String> known = urls;
    return known.get(Math.floorMod(position, known.size()));
  }

  /**
   * Closes the consumers, and waits for the asynchronous puts of all sessions, as {@link
   * MqSession#flush} does. Then closes the sessions, without waiting for slow nodes, and the
   * connections. Any number of threads and callbacks may call it.
   */
  @Override
  public void close() {
    synchronized (this) {
      takesConsumers = false;
    }
    // First, because their handlers may still put messages.
    consumers.forEach(MqConsumer::stop);
    consumers.forEach(MqConsumer::close);
    isClosed = true;
    boolean canAwaitFutures = Callbacks.tryStepAside();
    sendingBuffers.forEach(buffer -> buffer.awaitOutcomes(Long.MAX_VALUE));
    if (canAwaitFutures) {
      runningCallbacks.forEach(callbacks -> callbacks.awaitAll(Long.MAX_VALUE));
    }
    try {
      for (long session : sessions) {
        HttpRequest request = HttpRequest.of("DELETE", "/v1/sessions/" + session);
        http.send(target(), request, CLOSE_TIMEOUT_MILLIS);
      }
    } catch (NoResponseException e) {
      // The sessions will expire.
    }
    sessions.clear();
    http.close();
  }
}
