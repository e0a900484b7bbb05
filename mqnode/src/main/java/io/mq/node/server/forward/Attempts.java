package io.mq.node.server.forward;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.forward.Forwarder.Leader;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.InFlightLimit;
import io.mq.node.server.http.Route;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tries one request here or at the leader, until it has a response. Used by one thread at a time,
 * and never blocks.
 */
final class Attempts {

  private static final long PAUSE_MILLIS = 20;

  /** No request waits longer for messages. */
  private static final long MAX_WAIT_MILLIS = 30_000;

  /** With these, the node that was taken for the leader says that it has not served the request. */
  static final Set<ErrorCode> NOT_SERVED =
      Set.of(ErrorCode.NOT_LEADER, ErrorCode.NO_LEADER, ErrorCode.STOPPING);

  private final Forwarder forwarder;
  private final HttpRequest request;
  private final Route.Handler here;
  private final Optional<Map.Entry<String, String>> id;
  private final boolean waits;
  private final int bodyBytes;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<HttpResponse> result = new CompletableFuture<>();

  /** The failure of an attempt that may have taken effect, or null. */
  private ApiException unknown;

  private boolean wasForwarded;

  /** With an {@code id}, the request takes effect once however often it is sent. */
  Attempts(
      Forwarder forwarder,
      HttpRequest request,
      Route.Handler here,
      Optional<Map.Entry<String, String>> id,
      boolean waits) {
    this.forwarder = forwarder;
    this.request = request;
    this.here = here;
    this.id = id;
    this.waits = waits;
    this.bodyBytes = request.body().length;
  }

  CompletableFuture<HttpResponse> start(Optional<Leader> leader) {
    attempt(leader);
    return result;
  }

  private void attempt(Optional<Leader> leader) {
    long seenChanges = forwarder.leaderChanges();
    long beganNanos = System.nanoTime();
    CompletableFuture<HttpResponse> response;
    try {
      response = leader.isPresent() ? forward(leader.get()) : here.handle(request);
    } catch (IOException | RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ =
        response.whenComplete((done, failure) -> {
          if (failure instanceof ApiException e) {
            if (waits && (leader.isPresent() || e.code() == ErrorCode.NOT_LEADER)) {
              // Or the next leader would wait in full again, beyond the timeout of the client.
              request.waited(millisSince(beganNanos));
            }
            failed(e, seenChanges);
          } else if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            result.complete(done);
          }
        });
  }

  private CompletableFuture<HttpResponse> forward(Leader leader) {
    if (!wasForwarded) {
      wasForwarded = true;
      forwarder.count(request);
    }
    Map.Entry<String, String> waited =
        Map.entry(Authenticator.FORWARDED, Long.toString(request.waitedMillis()));
    return forwarder
        .forward(
            leader,
            request,
            id.isPresent() ? Map.ofEntries(waited, id.get()) : Map.ofEntries(waited),
            waits)
        .thenApply(this::relay);
  }

  private HttpResponse relay(Reply reply) {
    Optional<ErrorCode> error = reply.error();
    if (error.filter(NOT_SERVED::contains).isPresent()) {
      throw Reply.notServed();
    }
    // SQS has a lower status for a client that must slow down.
    if (error.filter(this::isRepeatedAfter).isPresent() && reply.response().status() >= 500) {
      throw new ApiException(error.get(), "the leader has answered " + error.get());
    }
    if (error.isPresent() && unknown != null) {
      throw new ApiException(ErrorCode.INTERNAL, "the leader has answered " + error.get());
    }
    return reply.relay();
  }

  private boolean isRepeatedAfter(ErrorCode code) {
    return switch (code) {
      case NOT_LEADER -> true;
      case NO_LEADER, OUTCOME_UNKNOWN, BUSY -> id.isPresent();
      default -> false;
    };
  }

  private void failed(ApiException failure, long seenChanges) {
    if (failure.leader().isEmpty()) {
      forwarder.forget();
    }
    if (unknown == null && !failure.code().isDefinite()) {
      unknown = failure;
    }
    long waitedMillis = Math.min(request.waitedMillis(), MAX_WAIT_MILLIS);
    if (forwarder.isStopping() && isRepeatedAfter(failure.code())) {
      giveUp(InFlightLimit.stopped());
      return;
    }
    if (!isRepeatedAfter(failure.code())
        || (failure.code() == ErrorCode.NO_LEADER && forwarder.isBetterElsewhere())
        || failure.isThrottled()
        || request.isAbandoned()
        || request.body().length < bodyBytes
        || millisSince(startNanos) - waitedMillis > forwarder.timeoutMillis) {
      giveUp(failure);
      return;
    }
    Optional<Leader> leader = failure.leader().flatMap(node -> forwarder.learn(node, seenChanges));
    if (leader.isEmpty()) {
      CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, request.threads())
          .execute(() -> attempt(Optional.empty()));
    } else {
      attempt(leader);
    }
  }

  private void giveUp(ApiException failure) {
    if (NOT_SERVED.contains(failure.code())) {
      // A load balancer may give the next connection to a node that reaches the leader.
      request.setResponseHeader("Connection", "close");
    }
    ApiException refusal =
        failure.code() == ErrorCode.NOT_LEADER
            ? new ApiException(ErrorCode.NO_LEADER, Reply.notServed().getMessage())
            : failure;
    // A refusal says nothing about an earlier attempt that may have taken effect.
    result.completeExceptionally(unknown == null ? refusal : unknown);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
