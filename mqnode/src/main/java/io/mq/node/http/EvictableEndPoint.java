package io.mq.node.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.thread.Scheduler;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * A connection that any thread can close while it waits for its client: for the next request, or
 * for the rest of one that has stalled. A request that has arrived is never cut off.
 */
class EvictableEndPoint extends SocketChannelEndPoint {

  /** The request of a client that has only just connected or been answered is likely on its way. */
  private static final long MIN_IDLE_MILLIS = 250;

  private static final long MIN_STALL_MILLIS = 2_000;

  /** Keeps Jetty from reading a request between the check and the close. */
  private final Object reading = new Object();

  private final AtomicLong fills = new AtomicLong();
  private boolean isEvicted;

  EvictableEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
    super(channel, selector, key, scheduler);
  }

  @Override
  public int fill(ByteBuffer buffer) throws IOException {
    synchronized (reading) {
      fills.incrementAndGet();
      return isEvicted ? -1 : super.fill(buffer);
    }
  }

  /** Returns true if Jetty has waited a while for the next request. */
  boolean isIdle() {
    return hasWaited(MIN_IDLE_MILLIS) && isBetweenRequests(getConnection());
  }

  /** Returns true if it is idle, or has waited long for the rest of a request or a handshake. */
  boolean isEvictable() {
    return isIdle() || (hasWaited(MIN_STALL_MILLIS) && isIncomplete(getConnection()));
  }

  private boolean hasWaited(long millis) {
    // Jetty asks for more input only when it has parsed all that it has read.
    return isFillInterested() && getIdleFor() >= millis;
  }

  private static boolean isIncomplete(Connection connection) {
    return switch (connection) {
      case HttpConnection http -> {
        HttpParser parser = http.getParser();
        yield parser.inHeaderState()
            || (parser.inContentState()
                && (parser.isChunking() || parser.getContentRead() < parser.getContentLength()));
      }
      case SslConnection tls ->
          tls.getSSLEngine().getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP
              || isIncomplete(tls.getSslEndPoint().getConnection());
      default -> false;
    };
  }

  private static boolean isBetweenRequests(Connection connection) {
    return switch (connection) {
      case HttpConnection http -> http.getParser().isStart() || http.getParser().isTerminated();
      case SslConnection tls ->
          tls.getSSLEngine().getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
              && isBetweenRequests(tls.getSslEndPoint().getConnection());
      // Before its first bytes, a connection to a port with TLS is neither of the above.
      default -> !(connection instanceof WebSocketConnection);
    };
  }

  /** Returns true if the connection was evictable, and is now closed. */
  boolean evict() {
    // TLS has a lock of its own, which Jetty holds while it reads. So check first, and then only
    // that nothing was read since.
    long seen = fills.get();
    if (!isEvictable()) {
      return false;
    }
    synchronized (reading) {
      if (fills.get() != seen || unreadBytes() > 0) {
        return false;
      }
      isEvicted = true;
    }
    close();
    return true;
  }

  /** Returns how many bytes have arrived that Jetty has not read yet. */
  int unreadBytes() {
    try {
      return getChannel().socket().getInputStream().available();
    } catch (IOException e) {
      return 0; // The connection is closed.
    }
  }
}
