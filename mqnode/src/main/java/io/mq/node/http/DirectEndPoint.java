package io.mq.node.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.BufferUtil;

/**
 * A connection that serves {@link DirectRoutes} while Jetty waits for the next request. Such a
 * request takes one read and one write, and the socket stays registered with the selector. Jetty
 * gets all other input unchanged. Thread-safe.
 */
final class DirectEndPoint extends SocketChannelEndPoint {

  /** Longer incomplete requests go to Jetty, where the {@link TransferBudget} applies. */
  private static final int MAX_PARTIAL_BYTES = 2 << 10;

  private enum State {
    /** No input is buffered here. Jetty may be handling a request. */
    IDLE,
    /** The start of a request is buffered. Many clients send headers and body separately. */
    PARTIAL,
    /** A direct route is running. */
    SERVING,
    /** Like {@link #SERVING}, but the selector ignores input until the response is sent. */
    SERVING_PAUSED,
    /** The buffered input is for Jetty. */
    DELEGATING
  }

  private final ManagedSelector selector;
  private final Server server;
  private final DirectRoutes routes;
  private final RequestParser parser;
  private final SelectionKey key;
  private Runnable onDisconnect;
  private State state = State.IDLE;
  private ByteBuffer buffered = BufferUtil.EMPTY_BUFFER;

  /** Creates a connection; all connections of one selector may share {@code parser}. */
  DirectEndPoint(
      SocketChannel channel,
      ManagedSelector selector,
      SelectionKey key,
      Connector connector,
      DirectRoutes routes,
      RequestParser parser) {
    super(channel, selector, key, connector.getScheduler());
    this.selector = selector;
    this.key = key;
    this.server = connector.getServer();
    this.routes = routes;
    this.parser = parser;
  }

  /** Returns Jetty's task for a socket that is ready, or null if Jetty has nothing to do. */
  @Override
  public synchronized Runnable onSelected() {
    return switch (state) {
      case IDLE, PARTIAL ->
          key.isReadable() && isBetweenRequests() && readRequest() ? null : delegate();
      case DELEGATING -> super.onSelected();
      case SERVING, SERVING_PAUSED -> {
        state = State.SERVING_PAUSED;
        super.onSelected(); // Stops selecting for what is ready.
        getWriteFlusher().completeWrite();
        if (onDisconnect != null && hasInputEnded()) {
          onDisconnect.run();
        }
        yield null;
      }
    };
  }

  private boolean isBetweenRequests() {
    return isFillInterested()
        && (getConnection() instanceof DirectConnection
            || (getConnection() instanceof HttpConnection http && http.getParser().isStart()));
  }

  /** Returns false if the input is for Jetty. */
  private boolean readRequest() {
    ByteBuffer input = parser.emptyBuffer();
    BufferUtil.append(input, buffered.duplicate());
    try {
      if (super.fill(input) <= 0) {
        return false;
      }
    } catch (IOException e) {
      close(e);
      return false;
    }
    buffered = ByteBuffer.wrap(BufferUtil.toArray(input));
    RequestParser.Request request = parser.parse(buffered.duplicate());
    DirectRoutes.Route route = request == null ? null : routes.find(request);
    boolean mayWait = state == State.IDLE && buffered.remaining() <= MAX_PARTIAL_BYTES;
    if (route == null || !(request.isComplete() || mayWait)) {
      return false;
    }
    state = request.isComplete() ? State.SERVING : State.PARTIAL;
    if (request.isComplete()) {
      buffered = BufferUtil.EMPTY_BUFFER;
      routes.start(route, request, this);
    }
    return true;
  }

  private Runnable delegate() {
    state = buffered.hasRemaining() ? State.DELEGATING : State.IDLE;
    return super.onSelected();
  }

  DirectResponse newResponse() {
    DirectResponse response = new DirectResponse(this);
    response.headers().add(server.getDateField());
    return response;
  }

  /** Runs a task that does not block on the selector's thread. */
  void onSelector(Runnable task) {
    selector.submit(_ -> task.run());
  }

  /** Calls {@code listener} if the client disconnects before the current response is sent. */
  synchronized void onDisconnect(Runnable listener) {
    onDisconnect = listener;
    resume(); // It may have disconnected already.
  }

  /** A socket that is readable but has no data has reached its end. */
  private boolean hasInputEnded() {
    try {
      return key.isReadable() && getChannel().socket().getInputStream().available() == 0;
    } catch (IOException e) {
      return true;
    }
  }

  /** Accepts the next request. */
  synchronized void responseSent() {
    onDisconnect = null;
    resume();
    state = State.IDLE;
  }

  private void resume() {
    if (state == State.SERVING_PAUSED) {
      state = State.SERVING;
      super.needsFillInterest();
    }
  }

  @Override
  public int fill(ByteBuffer target) throws IOException {
    synchronized (this) {
      // An earlier selection may wake Jetty late, in any state.
      if (isServing()) {
        return 0;
      }
      if (state != State.IDLE) {
        state = State.DELEGATING;
        int count = BufferUtil.append(target, buffered);
        if (!buffered.hasRemaining()) {
          state = State.IDLE;
          buffered = BufferUtil.EMPTY_BUFFER;
        }
        return count;
      }
    }
    return super.fill(target);
  }

  /** The selector would not report input that is buffered here. */
  @Override
  protected synchronized void needsFillInterest() {
    if (state == State.DELEGATING) {
      Thread.startVirtualThread(getFillInterest()::fillable);
    } else {
      super.needsFillInterest();
    }
  }

  /** A route may take longer than the idle timeout; a client that reads its response may not. */
  @Override
  protected void onIdleExpired(TimeoutException timeout) {
    if (!isServing() || getWriteFlusher().isPending()) {
      super.onIdleExpired(timeout);
    }
  }

  private synchronized boolean isServing() {
    return state == State.SERVING || state == State.SERVING_PAUSED;
  }
}
