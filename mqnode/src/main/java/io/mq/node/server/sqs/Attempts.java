package io.mq.node.server.sqs;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.InFlightLimit;
import io.mq.shared.wire.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs one request here or at the leader until it succeeds or fails for good. Used by one thread at
 * a time, and by none while the leader has the request.
 */
final class Attempts {
  private static final long PAUSE_MILLIS = 20;

  private Request request;
  private final Operations.Operation operation;
  private final InFlightLimit inFlight;
  private final Forwarder forwarder;
  private final long endNanos;

  /** The failure of an attempt that may have taken effect, or null. */
  private ApiException unknown;

  Attempts(
      Request request,
      Operations.Operation operation,
      InFlightLimit inFlight,
      Forwarder forwarder,
      int timeoutMillis) {
    this.request = request;
    this.operation = operation;
    this.inFlight = inFlight;
    this.forwarder = forwarder;
    this.endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /** Returns true for failures that end when there is a leader again. */
  static boolean isTransient(ErrorCode code) {
    return switch (code) {
      case NOT_LEADER, NO_LEADER, OUTCOME_UNKNOWN, BUSY -> true;
      default -> false;
    };
  }

  /** Runs the request on a thread when its turn has come. Does not block. */
  CompletableFuture<HttpResponse> start() throws ApiException {
    return request.inTurn(this::run);
  }

  /** Blocks until the request has a response, waits for messages or is forwarded. */
  private CompletableFuture<HttpResponse> run() throws ApiException {
    while (true) {
      long leaderChanges = forwarder.leaderChanges();
      inFlight.acquire();
      ApiException failure;
      try {
        return operation.run(request);
      } catch (SqsException e) {
        return CompletableFuture.completedFuture(request.protocol().error(e));
      } catch (ApiException e) {
        failure = e;
      } finally {
        inFlight.release();
      }
      boolean isOver = hasTimedOut() || failure.isThrottled() || !isTransient(failure.code());
      if (isOver || Forwarder.isForwarded(request.http())) {
        // A refusal says nothing about an earlier attempt that may have taken effect.
        throw unknown == null ? failure : unknown;
      }
      if (!failure.code().isDefinite()) {
        unknown = failure;
      }
      if (failure.leaderUrl().isPresent()) {
        return forward(failure.leaderUrl().get(), leaderChanges);
      }
      pause();
    }
  }

  /** The time in which a receive waits for messages does not count. */
  private boolean hasTimedOut() {
    long waitedMillis =
        Math.min(request.waitedMillis(), ReceiveOperations.MAX_WAIT_SECONDS * 1000L);
    return System.nanoTime() - endNanos > TimeUnit.MILLISECONDS.toNanos(waitedMillis);
  }

  private CompletableFuture<HttpResponse> forward(String leaderUrl, long leaderChanges) {
    long startNanos = System.nanoTime();
    return forwarder
        .forward(request, leaderUrl, leaderChanges)
        .thenCompose(
            relayed -> {
              if (relayed.isPresent()) {
                return CompletableFuture.completedFuture(relayed.get());
              }
              if (request.isReceive() && request.http().watchForDisconnect().isDone()) {
                throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, "the client has disconnected");
              }
              if (request.isReceive()) {
                // Or the next leader would wait in full again, beyond the timeout of the SDK.
                request =
                    request.after(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
              }
              return request.inTurn(
                  () -> {
                    pause();
                    return run();
                  });
            });
  }

  private static void pause() throws ApiException {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, "this node is stopping");
    }
  }
}
