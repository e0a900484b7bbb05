package io.mq.node.http;

import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * Limits the connections of a port. The last eighth is for <em>overflow</em> connections, which
 * serve one request that does not wait, and are then closed. Beyond that, new connections stay in
 * the backlog of the port.
 *
 * <p>Jetty's own limit only stops accepting. Consumers that wait would then lock out the producer
 * that they wait for, and {@code /livez}, whose silence gets a node killed. Thread-safe.
 */
final class ConnectionLimit implements SelectorManager.AcceptListener, Connection.Listener {

  private static final long OVERFLOW_IDLE_MILLIS = 2_000;
  private static final long RECHECK_MILLIS = 5;

  private final int max;
  private final Set<SelectableChannel> lasting = new HashSet<>();
  private final Set<Object> overflow = ConcurrentHashMap.newKeySet();

  /** A closed channel keeps its descriptor until the selector has noticed. */
  private final List<SelectableChannel> closing = new ArrayList<>();

  ConnectionLimit(int max) {
    this.max = max;
  }

  /** Returns how many connections may stay open. */
  int maxLasting() {
    return max - max / 8;
  }

  synchronized int open() {
    return lasting.size() + overflow.size();
  }

  /** Blocks the thread that accepts connections while there is no room. */
  @Override
  public synchronized void onAccepting(SelectableChannel channel) {
    try {
      while (descriptors() >= max) {
        wait(RECHECK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The port is closing.
    }
    if (lasting.size() < maxLasting()) {
      lasting.add(channel);
    } else {
      overflow.add(channel);
    }
  }

  private int descriptors() {
    closing.removeIf(channel -> !channel.isRegistered());
    return open() + closing.size();
  }

  @Override
  public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
    onClosed(channel);
  }

  @Override
  public synchronized void onClosed(SelectableChannel channel) {
    if (lasting.remove(channel) || overflow.remove(channel)) {
      closing.add(channel);
    }
  }

  @Override
  public void onOpened(Connection connection) {
    // The WebSocket of a peer has a timeout of its own.
    if (!(connection instanceof WebSocketConnection) && isOverflow(connection)) {
      connection.getEndPoint().setIdleTimeout(OVERFLOW_IDLE_MILLIS);
    }
  }

  boolean isOverflow(Connection connection) {
    if (overflow.isEmpty()) {
      return false;
    }
    EndPoint end = connection.getEndPoint();
    while (end instanceof EndPoint.Wrapper tls) {
      end = tls.unwrap();
    }
    return overflow.contains(end.getTransport());
  }
}
