package io.mq.shared.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A client of a cluster. It keeps the nodes' URLs, the last known leader and the connections; use
 * an {@link MqSession} for each request in flight. Share one client among all threads: puts, gets,
 * leases and acknowledgements that wait at the same time then travel in one request. Thread-safe.
 */
public final class MqClient implements AutoCloseable {

  /** Sessions that are not closed in time expire later. */
  private static final long CLOSE_TIMEOUT_MILLIS = 100;

  /** How many of them are closed at once. */
  private static final int CLOSERS = 16;

  private final Route route;
  private final Http http;
  private final Background background = new Background();
  private final Caller caller;
  private final Set<PutBuffer> sendingBuffers = ConcurrentHashMap.newKeySet();
  private final Set<Callbacks> runningCallbacks = ConcurrentHashMap.newKeySet();
  private final Set<MqConsumer> consumers = ConcurrentHashMap.newKeySet();
  private boolean takesConsumers = true;
  private volatile boolean isClosed;

  /** Lives while there are consumers, and keeps the JVM alive for them. */
  private Thread keeper;

  /**
   * Creates a client, which connects on demand.
   *
   * @param urls of the client ports, at least one
   */
  public MqClient(List<String> urls, ClientSettings settings) {
    this.route = new Route(urls, settings);
    this.http =
        new Http(
            settings.connectTimeoutMillis(),
            settings.maxIdleConnections(),
            settings.credentials(),
            settings.dialer());
    this.caller = new Caller(http, route, background);
  }

  /** Replaces the URLs of the nodes, after the cluster has changed. */
  public void setUrls(List<String> newUrls) {
    route.setUrls(newUrls);
  }

  /**
   * Replaces the bearer token. Sessions and consumers use it from their next request on.
   *
   * @throws IllegalArgumentException if the token does not fit in a header
   */
  public void setToken(String token) {
    http.setToken(token);
  }

  /**
   * Reports each attempt at a request to a listener, on the thread that made it. The listener must
   * not block or use this client. Null ends the reports.
   */
  public void onAttempt(Consumer<AttemptReport> listener) {
    route.listener = listener;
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
  public MqConsumer consume(String topic, ConsumerSettings how, MqConsumer.Handler handler) {
    MqConsumer consumer =
        new MqConsumer(this, Objects.requireNonNull(topic), how, Objects.requireNonNull(handler));
    synchronized (this) {
      if (!takesConsumers) {
        throw new IllegalStateException("the client is closed");
      }
      consumers.add(consumer);
      if (keeper == null) {
        keeper = Thread.ofPlatform().daemon(false).name("mq-consumers").start(this::awaitConsumers);
      }
    }
    consumer.start();
    return consumer;
  }

  private synchronized void awaitConsumers() {
    while (!consumers.isEmpty()) {
      try {
        wait();
      } catch (InterruptedException e) {
        background.execute(() -> consumers.forEach(consumer -> consumer.close(0)));
      }
    }
    keeper = null;
  }

  synchronized void ended(MqConsumer consumer) {
    consumers.remove(consumer);
    notifyAll();
  }

  /** Returns a session, whose requests take effect exactly once. It is cheap to create. */
  public MqSession session() {
    return new MqSession(this, route.settings.deadlineMillis(), route.hasStrictDeadline(), true);
  }

  /** Returns a session with another timeout, which also ends transfers that make progress. */
  public MqSession session(int timeoutMillis) {
    return new MqSession(this, timeoutMillis, true, true);
  }

  /**
   * Returns an object that sends requests without a session, like any HTTP client. If a request was
   * sent and not answered, it is not retried and its outcome is unknown.
   */
  public MqSession withoutSession() {
    return new MqSession(this, route.settings.deadlineMillis(), route.hasStrictDeadline(), false);
  }

  Route route() {
    return route;
  }

  Caller caller() {
    return caller;
  }

  Background background() {
    return background;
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
    closeSessions();
    http.close();
  }

  /** Gives up at the first node that does not respond. The other sessions then expire. */
  private void closeSessions() {
    Queue<Long> open = new ConcurrentLinkedQueue<>(route.sessions.drain());
    long millis =
        CLOSE_TIMEOUT_MILLIS + TimeUnit.NANOSECONDS.toMillis(3 * route.link.fastestNanos());
    Runnable closer =
        () -> {
          try {
            for (Long session = open.poll(); session != null; session = open.poll()) {
              http.send(route.target(), Numbering.closing(session), millis);
            }
          } catch (NoResponseException e) {
            open.clear();
          }
        };
    List<CompletableFuture<Void>> others = new ArrayList<>();
    for (int i = Math.min(open.size(), CLOSERS); i > 1; i--) {
      others.add(CompletableFuture.runAsync(closer, background));
    }
    closer.run();
    others.forEach(CompletableFuture::join);
  }
}
