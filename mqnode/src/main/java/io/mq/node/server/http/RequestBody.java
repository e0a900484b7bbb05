package io.mq.node.server.http;

import io.mq.shared.wire.ErrorCode;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.Content;

/**
 * Reads the body of a request without blocking. Takes memory as the body arrives, not for the
 * length that the client announces.
 */
final class RequestBody {

  private final Content.Source source;
  private final int maxBytes;
  private final Transfer transfer;
  private final CompletableFuture<byte[]> result = new CompletableFuture<>();
  private byte[] bytes = {};
  private int length;

  private RequestBody(Content.Source source, int maxBytes, Transfer transfer) {
    this.source = source;
    this.maxBytes = maxBytes;
    this.transfer = transfer;
  }

  /**
   * Returns the body, or fails with TOO_LARGE if it has more than {@code maxBytes}, BAD_REQUEST if
   * it is incomplete, and BUSY if memory is low.
   */
  static CompletableFuture<byte[]> read(Content.Source source, int maxBytes, Transfer transfer) {
    RequestBody body = new RequestBody(source, maxBytes, transfer);
    body.readAvailable();
    return body.result;
  }

  private void readAvailable() {
    try {
      checkLength(source.getLength());
      for (Content.Chunk chunk = source.read(); chunk != null; chunk = source.read()) {
        append(chunk);
        if (chunk.isLast()) {
          if (!transfer.stopWaitingForClient()) {
            throw new ApiException(ErrorCode.BUSY, "the request body arrived too slowly");
          }
          result.complete(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
          return;
        }
      }
      transfer.waitForClient();
      source.demand(this::readAvailable);
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private void append(Content.Chunk chunk) {
    if (Content.Chunk.isFailure(chunk)) {
      throw ApiException.badRequest("incomplete request body: " + chunk.getFailure().getMessage());
    }
    try {
      int count = chunk.remaining();
      checkLength((long) length + count);
      if (length + count > bytes.length) {
        long limit = source.getLength() < 0 ? maxBytes : source.getLength();
        grow((int) Math.min(limit, Math.max(length + count, 2L * bytes.length)));
      }
      length += chunk.get(bytes, length, count);
      transfer.moved(count);
    } finally {
      chunk.release();
    }
  }

  private void grow(int capacity) {
    if (!transfer.reserveAtCostOfSlowClients(capacity - bytes.length)) {
      throw new ApiException(ErrorCode.BUSY, "no memory for more request bodies; try again");
    }
    bytes = Arrays.copyOf(bytes, capacity);
  }

  private void checkLength(long bodyBytes) {
    if (bodyBytes > maxBytes) {
      throw new ApiException(
          ErrorCode.TOO_LARGE, "the request body exceeds " + maxBytes + " bytes");
    }
  }
}
