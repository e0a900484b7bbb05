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

  private final Connection.UpgradeTo jettysBuffer;
  private final AbstractEndPoint endPoint;
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  private boolean isStopped;
  private boolean hasDroppedInput;

  private DisconnectWatch(Connection connection) {
    this.jettysBuffer = (Connection.UpgradeTo) connection;
    this.endPoint = (AbstractEndPoint) connection.getEndPoint();
  }

  /** Watches the connection of a request that was read to its end, until {@link #stop}. */
  static DisconnectWatch start(Connection connection) {
    DisconnectWatch watch = new DisconnectWatch(connection);
    watch.awaitInput();
    return watch;
  }

  CompletableFuture<Void> disconnected() {
    return disconnected;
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
    endPoint.getFillInterest().onFail(new CancellationException());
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
    ByteBuffer input = BufferUtil.allocate(READ_BYTES);
    try {
      if (endPoint.fill(input) < 0) {
        throw new IOException("the client has disconnected");
      }
      if (input.hasRemaining() && !hasDroppedInput) {
        jettysBuffer.onUpgradeTo(input);
        hasDroppedInput = input.hasRemaining();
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
