package io.mq.node.server.http;

import io.mq.node.server.http.EvictableEndPoint.Risk;
import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.Server;

/**
 * Limits the connections of a port to what the {@link ConnectionPool} leaves it, and its reserve.
 * Waiting requests alone never fill the reserve. While it is in use, each response closes its
 * connection. Beyond the reserve, new connections stay in the backlog of the port.
 *
 * <p>Jetty's own limit only stops accepting. Consumers that wait would then lock out the producer
 * that they wait for, and {@code /livez}, whose silence gets a node killed. Thread-safe.
 */
final class ConnectionLimit implements SelectorManager.AcceptListener {

  private static final long RECHECK_MILLIS = 5;

  /** Responses make room without any risk, so a new connection first waits that long for one. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ConnectionPool pool;
  private final IntSupplier reserve;
  private final Set<SelectableChannel> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger waits = new AtomicInteger();

  /** A closed channel keeps its descriptor until the selector has noticed. */
  private final List<SelectableChannel> closing = new ArrayList<>();

  private volatile IntSupplier otherFiles = () -> 0;
  private volatile Server server;

  ConnectionLimit(ConnectionPool pool, IntSupplier reserve) {
    this.pool = pool;
    this.reserve = reserve;
  }

  /** Joins the pool, until {@link #stop}. */
  void start(Server owner) {
    server = owner;
    pool.add(this);
  }

  void stop() {
    pool.remove(this);
  }

  /** Takes other files from the pool, such as those of outgoing connections. */
  void countOtherFiles(IntSupplier count) {
    otherFiles = count;
  }

  int otherFiles() {
    return otherFiles.getAsInt();
  }

  int reserve() {
    return reserve.getAsInt();
  }

  /** Returns how many connections may stay open. */
  int maxLasting() {
    return pool.shared();
  }

  int open() {
    return open.size();
  }

  /** The caller must hold the monitor of the pool. */
  int descriptors() {
    closing.removeIf(channel -> !channel.isRegistered());
    return open.size() + closing.size();
  }

  Stream<EvictableEndPoint> endPoints() {
    // Connections arrive a moment before the port joins the pool.
    return Stream.ofNullable(server)
        .flatMap(owner -> Stream.of(owner.getConnectors()))
        .flatMap(connector -> connector.getConnectedEndPoints().stream())
        .map(EvictableEndPoint.class::cast);
  }

  /** Returns true if more connections are open than may stay open. */
  boolean isCrowded() {
    return open() > pool.leftFor(this);
  }

  /** Counts a request as waiting until {@link #endWait}, or returns false if there is no room. */
  boolean tryWait() {
    int count = waits.incrementAndGet();
    if (count > pool.leftFor(this) && count <= pool.shared()) {
      pool.makeRoom(this, 0, Risk.IN_USE); // Connections of other ports are in the way.
    }
    if (count <= pool.leftFor(this)) {
      return true;
    }
    endWait();
    return false;
  }

  void endWait() {
    waits.decrementAndGet();
  }

  int waits() {
    return waits.get();
  }

  /** Blocks the thread that accepts connections while there is no room. */
  @Override
  public void onAccepting(SelectableChannel channel) {
    synchronized (pool) {
      try {
        long began = System.nanoTime();
        while (!pool.hasFileFor(this)) {
          // Freeing the whole reserve lets the connections behind this one follow at once.
          pool.makeRoom(
              this, 0, System.nanoTime() - began < PATIENCE_NANOS ? Risk.STALLED : Risk.IN_USE);
          pool.wait(RECHECK_MILLIS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The port is closing.
      }
      open.add(channel);
    }
  }

  @Override
  public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
    onClosed(channel);
  }

  @Override
  public void onClosed(SelectableChannel channel) {
    synchronized (pool) {
      if (open.remove(channel)) {
        closing.add(channel);
      }
    }
  }
}
