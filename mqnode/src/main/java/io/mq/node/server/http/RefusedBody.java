package io.mq.node.server.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/**
 * Reads and drops the rest of a body whose request has been refused. Many clients read the response
 * only when they have sent everything, and would otherwise see a broken connection. Without TLS,
 * Jetty does this itself.
 */
final class RefusedBody {

  private static final long MAX_BYTES = 64 << 20;
  private static final long MAX_SECONDS = 10;

  private final Request request;
  private final CompletableFuture<Boolean> isWhole = new CompletableFuture<>();
  private long dropped;

  RefusedBody(Request request) {
    this.request = request;
  }

  /** Drops what has arrived. Returns true if that was the whole body. */
  boolean dropAvailable() {
    while (!isWhole.isDone()) {
      Content.Chunk chunk = request.read();
      if (chunk == null) {
        return false;
      }
      dropped += chunk.remaining();
      boolean isBroken = Content.Chunk.isFailure(chunk) || dropped > MAX_BYTES;
      boolean isLast = chunk.isLast();
      chunk.release();
      if (isBroken || isLast) {
        isWhole.complete(!isBroken);
      }
    }
    return isWhole.join();
  }

  /** Runs {@code next} when the body has ended, or has reached one of the limits. */
  void dropRest(Runnable next) {
    var _ = isWhole.completeOnTimeout(false, MAX_SECONDS, TimeUnit.SECONDS).thenRun(next);
    dropMore();
  }

  private void dropMore() {
    if (!dropAvailable() && !isWhole.isDone()) {
      request.demand(this::dropMore);
    }
  }
}
