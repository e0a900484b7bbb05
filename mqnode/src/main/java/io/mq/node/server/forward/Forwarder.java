package io.mq.node.server.forward;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.node.server.peer.Pipe;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Serves requests here or at the leader, and keeps the ways to the leader. Thread-safe. */
public final class Forwarder {

  /** A leader that has handed over still answers what it has, which is better than "unknown". */
  private static final Executor AFTER_LAST_ANSWERS =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  /**
   * A node that is said to lead.
   *
   * @param dialer opens a pipe to it
   * @param isBlocked whether an injected fault blocks the link to it
   */
  public record Leader(NodeId node, Consumer<Pipe.Listener> dialer, BooleanSupplier isBlocked) {}

  /** An election seldom takes so many timeouts, even after a split vote. */
  private static final int PATIENT_ELECTIONS = 4;

  final int timeoutMillis;
  private final OptionalInt electionMillis;
  private final boolean forwardsAll;
  private final Function<NodeId, Optional<Leader>> leaders;

  /** At most one for each node; one that has closed is dropped before the next is opened. */
  private final Map<NodeId, Tunnel> tunnels = new ConcurrentHashMap<>();

  private volatile Optional<Leader> known = Optional.empty();
  private volatile Optional<NodeId> followed = Optional.empty();
  private final AtomicLong leaderChanges = new AtomicLong();
  private volatile long leaderLostNanos = System.nanoTime();
  private volatile boolean isStopping;

  /** Each request that was forwarded holds a permit until its response is sent. */
  private final Semaphore unanswered = new Semaphore(Integer.MAX_VALUE);

  /**
   * Creates a forwarder.
   *
   * @param timeoutMillis for how long a request is repeated
   * @param electionMillis the longest election timeout, if requests are to fail fast: a node that
   *     has known no leader for a few of them then repeats no request
   * @param forwardsAll false to redirect the clients of mq's own APIs, unless they ask for
   *     forwarding
   * @param leaders finds the way to a node
   */
  public Forwarder(
      int timeoutMillis,
      OptionalInt electionMillis,
      boolean forwardsAll,
      Function<NodeId, Optional<Leader>> leaders) {
    this.timeoutMillis = timeoutMillis;
    this.electionMillis = electionMillis;
    this.forwardsAll = forwardsAll;
    this.leaders = leaders;
  }

  /**
   * Returns a route of mq's own APIs that forwards what it would redirect. A request that may have
   * taken effect is never repeated.
   *
   * @param waits selects the requests that may wait for messages
   */
  public Route around(Route route, Predicate<HttpRequest> waits) {
    return route.with(request -> {
      if (isForwarded(request) || !isBalanced(request)) {
        return route.handler().handle(request);
      }
      // Only its handler knows whether such a request needs the leader.
      boolean mayBeLocal = request.queryNames().contains("consistency");
      return new Attempts(this, request, route.handler(), Optional.empty(), waits.test(request))
          .start(mayBeLocal ? Optional.empty() : known);
    });
  }

  /**
   * Serves a request of SQS, and repeats it until a leader has answered.
   *
   * @param id the header by which a leader recognizes the repeats
   */
  public CompletableFuture<HttpResponse> repeat(
      HttpRequest request, Route.Handler here, Map.Entry<String, String> id, boolean waits)
      throws IOException {
    return isForwarded(request)
        ? here.handle(request)
        : new Attempts(this, request, here, Optional.of(id), waits).start(known);
  }

  private boolean isBalanced(HttpRequest request) {
    return forwardsAll || "true".equalsIgnoreCase(request.header(Headers.FORWARD));
  }

  /**
   * Returns true if a client had better try another node, because this one has known no leader for
   * long. Only the operator knows whether clients have another node; by default they wait here.
   */
  boolean isBetterElsewhere() {
    return electionMillis.isPresent()
        && followed.isEmpty()
        && System.nanoTime() - leaderLostNanos
            > PATIENT_ELECTIONS * TimeUnit.MILLISECONDS.toNanos(electionMillis.getAsInt());
  }

  private static boolean isForwarded(HttpRequest request) {
    return request.header(Authenticator.FORWARDED) != null;
  }

  /** Must be called when this node learns of another leader, or of none. Does not block. */
  public synchronized void onLeaderChange(Optional<NodeId> leader) {
    leaderChanges.incrementAndGet();
    known = Optional.empty();
    Optional<NodeId> former = followed;
    if (former.isPresent()) {
      leaderLostNanos = System.nanoTime();
    }
    followed = leader;
    former.ifPresent(node ->
        AFTER_LAST_ANSWERS.execute(() ->
            Optional.ofNullable(tunnels.get(node))
                .filter(_ -> !followed.equals(former))
                .ifPresent(Tunnel::retire)));
  }

  long leaderChanges() {
    return leaderChanges.get();
  }

  /**
   * Takes the leader that the replica has named, so that later requests need not ask it.
   *
   * @param seenChanges {@link #leaderChanges} before the replica was asked
   * @return empty if that answer may be out of date
   */
  synchronized Optional<Leader> learn(NodeId leader, long seenChanges) {
    Optional<Leader> named =
        leaders
            .apply(leader)
            .filter(
                it -> seenChanges == leaderChanges() || followed.equals(Optional.of(it.node())));
    known = named;
    return named;
  }

  void forget() {
    known = Optional.empty();
  }

  /** See {@link Tunnel#forward}. */
  CompletableFuture<Reply> forward(
      Leader leader, HttpRequest request, Map<String, String> more, boolean waits) {
    if (leader.isBlocked().getAsBoolean()) {
      throw Reply.notServed();
    }
    Tunnel tunnel = tunnels.get(leader.node());
    return (tunnel == null || tunnel.isClosed() ? open(leader, request.selector()) : tunnel)
        .forward(request, more, waits);
  }

  private Tunnel open(Leader leader, Executor selector) {
    tunnels.values().removeIf(Tunnel::isClosed);
    return tunnels.computeIfAbsent(
        leader.node(),
        _ -> {
          Tunnel tunnel = new Tunnel(selector, leader.isBlocked(), this::isStopping);
          leader.dialer().accept(tunnel);
          return tunnel;
        });
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Lets {@link #drain} wait for the response to a request. */
  void count(HttpRequest request) {
    if (unanswered.tryAcquire()) {
      request.whenEnded(unanswered::release);
    }
  }

  /** Ends the waits at the leader, and waits for all responses. Returns false on timeout. */
  public boolean drain(long maxMillis) throws InterruptedException {
    isStopping = true;
    tunnels.values().forEach(Tunnel::endWaits);
    return unanswered.tryAcquire(Integer.MAX_VALUE, maxMillis, TimeUnit.MILLISECONDS);
  }
}
