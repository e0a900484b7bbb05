package io.mq.node.server.http;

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
 *
 * <p>This uses Jetty's internal {@link HttpConnection}, because only its parser tells an idle
 * connection from a half-received request. Idle connections could otherwise take all files, and
 * hold up {@code /livez} until they time out. {@code ConnectionPoolTest} checks the parser's states
 * after an upgrade of Jetty.
 */
class EvictableEndPoint extends SocketChannelEndPoint {

  /**
   * What closing a connection would risk, the least first. A client may send a request just as its
   * connection is closed, and then cannot tell whether that took effect.
   */
  enum Risk {
    /** It has never had a request, or has had none for seconds. */
    UNUSED,
    /** Its client has stopped in the middle of a request or a handshake. */
    STALLED,
    /** It is between requests, but the next is likely to come soon. */
    IN_USE,
    /** It must stay open. */
    BUSY
  }

  private static final long MIN_IDLE_MILLIS = 250;
  private static final long SILENT_MILLIS = 1_000;
  private static final long STALLED_MILLIS = 2_000;
  private static final long UNUSED_MILLIS = 5_000;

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

  Risk risk() {
    long waited = getIdleFor();
    // Jetty asks for more input only when it has parsed all that it has read.
    if (!isFillInterested() || waited < MIN_IDLE_MILLIS) {
      return Risk.BUSY;
    }
    Connection connection = getConnection();
    if (!isBetweenRequests(connection)) {
      return waited >= STALLED_MILLIS && isIncomplete(connection) ? Risk.STALLED : Risk.BUSY;
    }
    boolean isSilent = connection.getBytesOut() <= 0;
    return waited >= (isSilent ? SILENT_MILLIS : UNUSED_MILLIS) ? Risk.UNUSED : Risk.IN_USE;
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

  /** Returns true if it has closed the connection, which it does at no higher risk than this. */
  boolean evict(Risk accepted) {
    // TLS has a lock of its own, which Jetty holds while it reads. So check first, and then only
    // that nothing was read since.
    long seen = fills.get();
    if (risk().compareTo(accepted) > 0) {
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
