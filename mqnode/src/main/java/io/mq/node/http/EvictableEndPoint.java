package io.mq.node.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.thread.Scheduler;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * A connection that any thread can close if it has no request under way. A request is under way
 * from its first byte, or that of a TLS handshake, to the last byte of its response.
 */
class EvictableEndPoint extends SocketChannelEndPoint {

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

  /** Returns true if Jetty has waited that long for the next request. */
  boolean isIdle(long millis) {
    // Jetty asks for more input only when it has parsed all that it has read.
    return isFillInterested() && getIdleFor() >= millis && isBetweenRequests(getConnection());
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

  /** Returns true if the connection was idle for that long, and is now closed. */
  boolean closeIfIdle(long millis) {
    // TLS has a lock of its own, which Jetty holds while it reads. So check first, and then only
    // that nothing was read since.
    long seen = fills.get();
    if (!isIdle(millis)) {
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
