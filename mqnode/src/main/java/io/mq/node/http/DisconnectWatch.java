package io.mq.node.http;

import io.javalin.http.Context;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Notices that a client disconnects while it waits for its response. Jetty does not, since it reads
 * a connection only between two requests. Thread-safe.
 */
public final class DisconnectWatch implements Callback {

  private static final int READ_BYTES = 1024;

  private final AbstractEndPoint endPoint;
  private final boolean isDirect;
  private final Runnable onDisconnect;
  private boolean stopped;

  private DisconnectWatch(Context ctx, Runnable onDisconnect) {
    this.endPoint = endPoint(ctx);
    this.isDirect = ctx instanceof DirectContext;
    this.onDisconnect = onDisconnect;
  }

  /** Watches the connection of a request that was read to its end, until {@link #stop}. */
  public static DisconnectWatch start(Context ctx, Runnable onDisconnect) {
    DisconnectWatch watch = new DisconnectWatch(ctx, onDisconnect);
    if (ctx instanceof DirectContext direct) {
      direct.endPoint().onDisconnect(() -> watch.failed(new IOException("disconnected")));
    } else {
      watch.endPoint.tryFillInterested(watch);
    }
    return watch;
  }

  /** Closes the connection of a request, so that its client sees an incomplete response. */
  public static void abort(Context ctx, Throwable cause) {
    endPoint(ctx).close(cause);
  }

  static AbstractEndPoint endPoint(Context ctx) {
    if (ctx instanceof DirectContext direct) {
      return direct.endPoint();
    }
    Request request = ServletContextRequest.getServletContextRequest(ctx.req());
    return (AbstractEndPoint) request.getConnectionMetaData().getConnection().getEndPoint();
  }

  /**
   * Lets Jetty read the connection again. Must be called before the response is sent.
   *
   * @return false if the client has disconnected, so that there is nothing to respond to
   */
  public boolean stop() {
    boolean isConnected;
    synchronized (this) {
      isConnected = !stopped;
      stopped = true;
    }
    if (!isDirect) {
      endPoint.getFillInterest().onFail(new CancellationException());
    }
    return isConnected;
  }

  /** Called when the connection has data or has ended. */
  @Override
  public synchronized void succeeded() {
    if (stopped) {
      return;
    }
    ByteBuffer data = BufferUtil.allocate(READ_BYTES);
    int count;
    try {
      count = endPoint.fill(data);
    } catch (IOException e) {
      count = -1;
    }
    if (count < 0) {
      failed(new IOException("disconnected"));
    } else if (count == 0) {
      endPoint.tryFillInterested(this);
    } else if (endPoint.getConnection() instanceof Connection.UpgradeTo connection) {
      // The client has sent its next request early, so it is still there. Jetty handles it later.
      connection.onUpgradeTo(data);
    }
  }

  @Override
  public synchronized void failed(Throwable cause) {
    if (!stopped) {
      stopped = true;
      onDisconnect.run();
      endPoint.close(cause); // Jetty ends the request, also if only half of the connection closed.
    }
  }
}
