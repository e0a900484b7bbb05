package io.mq.shared.client;

import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A client of a cluster. It keeps the nodes' URLs, the last known leader and the connections; use
 * an {@link MqSession} for each request in flight. Thread-safe.
 */
public final class MqClient implements AutoCloseable {

  /** Sessions that are not closed in time expire later. */
  private static final long CLOSE_TIMEOUT_MILLIS = 100;

  private static final long STATUS_TIMEOUT_MILLIS = 500;

  private volatile List<String> urls;
  private final ClientSettings settings;
  private final Http http;
  private final AtomicReference<String> leader = new AtomicReference<>();
  private final AtomicInteger next = new AtomicInteger();
  private final Set<Long> sessions = ConcurrentHashMap.newKeySet();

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

  /** Returns the leader if known, else one node after the other. */
  String target() {
    String known = leader.get();
    return known != null ? known : url(next.get());
  }

  /**
   * Finds the leader among nodes that do not redirect by asking each for {@code GET /status}.
   * Returns false if there is none.
   */
  boolean findLeader() {
    if (!settings.asksForLeader() || leader.get() != null) {
      return true;
    }
    List<CompletableFuture<Optional<Claim>>> claims = new ArrayList<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (String url : urls) {
        claims.add(CompletableFuture.supplyAsync(() -> claim(url), threads));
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

  private Optional<Claim> claim(String url) {
    try {
      HttpRequest request = HttpRequest.of("GET", "/status");
      JsonObject status = http.send(url, request, STATUS_TIMEOUT_MILLIS).json();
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

  /** Closes the sessions, without waiting for slow nodes, and the connections. */
  @Override
  public void close() {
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
