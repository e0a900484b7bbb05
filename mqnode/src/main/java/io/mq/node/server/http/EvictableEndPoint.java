package io.mq.node.server.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.thread.Scheduler;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * A connection that any thread can close while it waits for its client: for the next request, or
 * for the rest of one that has stalled. A request that has arrived is never cut off.
 *
 * <p>This uses Jetty's internal {@link HttpConnection}, because only its parser tells an idle
 * connection from a half-received request. Idle connections could otherwise take all files, and
 * hold up {@code /livez} until they time out. {@code ConnectionPoolIT} checks the parser's states
 * after an upgrade of Jetty.
 *
 * <p>Whenever the connection begins to wait, it tells the {@link ConnectionMemory} what it holds.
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

  /** The heap of a connection that has sent nothing. */
  private static final int BASE_BYTES = 3 << 10;

  /** More than the requests and handshakes of ordinary clients take. */
  private static final int HEAVY_BYTES = 96 << 10;

  private static final int CLOSED = -1;

  private final ConnectionMemory memory;
  private final Executor selector;

  /** What the memory has counted for this connection, or {@link #CLOSED}. */
  private final AtomicInteger counted = new AtomicInteger();

  /** Keeps Jetty from reading a request between the check and the close. */
  private final Object reading = new Object();

  private final AtomicLong fills = new AtomicLong();
  private boolean isEvicted;

  EvictableEndPoint(
      SocketChannel channel,
      ManagedSelector selector,
      SelectionKey key,
      Scheduler scheduler,
      ConnectionMemory memory) {
    super(channel, selector, key, scheduler);
    this.memory = memory;
    this.selector = task -> selector.submit(_ -> task.run());
  }

  /** Counts the memory of a request whose head has arrived. */
  static void count(Request request, boolean usesServlet) {
    HttpConnection http = (HttpConnection) request.getConnectionMetaData().getConnection();
    if (usesServlet) {
      ((MeteredParser) http.getParser()).countServlet();
    }
    EndPoint end = http.getEndPoint();
    ((EvictableEndPoint) (end instanceof EndPoint.Wrapper tls ? tls.unwrap() : end)).count(false);
  }

  @Override
  protected void needsFillInterest() {
    boolean hasGrown = count(getWriteFlusher().isPending());
    super.needsFillInterest();
    if (hasGrown && memory.isExhausted()) {
      selector.execute(() -> evictIf(this::waitsForInput));
    }
  }

  /** A handshake takes its buffer now, and may then wait long for a thread. */
  @Override
  public void upgrade(Connection next) {
    if (next instanceof MeteredTls && memory.isExhausted()) {
      close();
      return;
    }
    super.upgrade(next);
    count(false);
  }

  @Override
  protected void onIncompleteFlush() {
    count(true);
    super.onIncompleteFlush();
  }

  @Override
  public void onClose(Throwable cause) {
    memory.add(-Math.max(0, counted.getAndSet(CLOSED)), selector);
    super.onClose(cause);
  }

  /** Returns true if the client has made the connection take more memory than before. */
  private boolean count(boolean isWriting) {
    int bytes = BASE_BYTES + heapBytes(getConnection(), isWriting);
    int before = counted.getAndUpdate(old -> old == CLOSED ? CLOSED : bytes);
    if (before == CLOSED || before == bytes) {
      return false;
    }
    memory.add(bytes - before, selector);
    return bytes > Math.max(before, BASE_BYTES);
  }

  private static int heapBytes(Connection connection, boolean isWriting) {
    return switch (connection) {
      case HttpConnection http -> ((MeteredParser) http.getParser()).heapBytes();
      case MeteredTls tls ->
          tls.heapBytes(isWriting) + heapBytes(tls.getSslEndPoint().getConnection(), isWriting);
      case null, default -> 0;
    };
  }

  int heapBytes() {
    return Math.max(0, counted.get());
  }

  /** Returns true if only the client keeps this connection from giving its memory back. */
  boolean wastesMemory() {
    return hasStoppedReading()
        || ((getIdleFor() >= MIN_IDLE_MILLIS || heapBytes() > HEAVY_BYTES) && waitsForInput());
  }

  /** Closes the connection if it still {@link #wastesMemory}. */
  void evictForMemory() {
    if (hasStoppedReading()) {
      close();
    } else {
      evictIf(this::wastesMemory);
    }
  }

  private boolean waitsForInput() {
    return isFillInterested()
        && (isBetweenRequests(getConnection()) || isIncomplete(getConnection()));
  }

  /** A slow peer keeps its link. */
  private boolean hasStoppedReading() {
    Connection inner =
        getConnection() instanceof SslConnection tls
            ? tls.getSslEndPoint().getConnection()
            : getConnection();
    return getWriteFlusher().isPending()
        && getIdleFor() >= SILENT_MILLIS
        && inner instanceof HttpConnection;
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
    return evictIf(() -> risk().compareTo(accepted) <= 0);
  }

  private boolean evictIf(BooleanSupplier isAllowed) {
    // TLS has a lock of its own, which Jetty holds while it reads. So check first, and then only
    // that nothing was read since.
    long seen = fills.get();
    if (!isAllowed.getAsBoolean()) {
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
