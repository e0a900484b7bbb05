package io.mq.node.server.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Notices that a client disconnects while it waits for its response. Jetty does not, since it reads
 * a connection only between two requests. The end of the input comes behind whatever the client
 * sends meanwhile, such as a stray CRLF or its next request, so the watch reads all of that and
 * hands it to Jetty. It reads above TLS, if there is any. Thread-safe.
 */
final class DisconnectWatch implements Callback {

  private static final int READ_BYTES = 1024;

  /** Fewer than any request has, so they fit into the room that it has left in Jetty's buffer. */
  private static final int PROBED_BYTES = 8;

  private final Connection.UpgradeTo jettysBuffer;
  private final AbstractEndPoint endPoint;
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  private volatile boolean isStarted;
  private boolean isStopped;
  private boolean hasDroppedInput;

  /** Takes the connection of a request that was read to its end. */
  DisconnectWatch(Connection connection) {
    this.jettysBuffer = (Connection.UpgradeTo) connection;
    this.endPoint = (AbstractEndPoint) connection.getEndPoint();
  }

  /** Watches until {@link #stop}. The result is complete at once if the client has already left. */
  CompletableFuture<Void> start() {
    isStarted = true;
    if (hasEnded()) {
      failed(new IOException("the client has disconnected"));
    } else {
      awaitInput();
    }
    return disconnected;
  }

  /**
   * Returns true if the end of the input has arrived, behind at most a few stray bytes. Usually
   * costs one read that finds nothing, and leaves the connection open for a response.
   */
  synchronized boolean hasEnded() {
    try {
      int count = 1;
      for (int left = PROBED_BYTES; left > 0 && count > 0; left--) {
        count = read(1);
      }
      return count < 0;
    } catch (IOException e) {
      return true;
    }
  }

  /** Passes input on to Jetty. Returns the number of bytes, or -1 at the end of the input. */
  private int read(int maxBytes) throws IOException {
    ByteBuffer input = BufferUtil.allocate(maxBytes);
    int count = endPoint.fill(input);
    if (input.hasRemaining() && !hasDroppedInput) {
      jettysBuffer.onUpgradeTo(input);
      hasDroppedInput = input.hasRemaining();
    }
    return count;
  }

  /**
   * Ends the watch. Must be called before the response ends.
   *
   * @return false if the client sent more than Jetty's buffer holds, so that input was dropped
   */
  boolean stop() {
    boolean isIntact;
    synchronized (this) {
      isStopped = true;
      isIntact = !hasDroppedInput;
    }
    if (isStarted) {
      endPoint.getFillInterest().onFail(new CancellationException());
    }
    return isIntact;
  }

  private void awaitInput() {
    if (!endPoint.tryFillInterested(this) || !endPoint.isOpen()) {
      failed(new IOException("the connection cannot be read"));
    }
  }

  /** Called when the connection has input or has ended. */
  @Override
  public synchronized void succeeded() {
    if (isStopped) {
      return;
    }
    try {
      if (read(READ_BYTES) < 0) {
        throw new IOException("the client has disconnected");
      }
      awaitInput();
    } catch (IOException e) {
      failed(e);
    }
  }

  @Override
  public InvocationType getInvocationType() {
    return InvocationType.NON_BLOCKING;
  }

  @Override
  public synchronized void failed(Throwable cause) {
    if (!isStopped) {
      isStopped = true;
      disconnected.complete(null);
      endPoint.close(cause); // Also if only half of the connection was closed.
    }
  }
}
