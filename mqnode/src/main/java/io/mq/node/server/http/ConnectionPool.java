package io.mq.node.server.http;

import io.mq.node.server.http.EvictableEndPoint.Risk;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The file descriptors that the ports of a process share. Each port has a small reserve that no
 * other can take, and any port may use the rest. If a file is needed and none is left, the
 * connection that is least likely to be missed is closed, whichever port it belongs to.
 *
 * <p>Thread-safe. Its monitor also guards the connections of the ports.
 */
final class ConnectionPool {

  static final ConnectionPool OF_PROCESS =
      new ConnectionPool(
          ConnectionBudget.OF_PROCESS.files(), ConnectionBudget.OF_PROCESS.maxLasting());

  /** A search visits all connections, so it must not happen for each new one. */
  private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int MIN_SHARED = 16;

  /** A connection may close long before its turn, and must not stay in memory until then. */
  private record Candidate(
      ConnectionLimit port, WeakReference<EvictableEndPoint> end, Risk risk, long idleMillis) {}

  private final int files;
  private final int maxShared;
  private final List<ConnectionLimit> ports = new CopyOnWriteArrayList<>();
  private final ArrayDeque<Candidate> candidates = new ArrayDeque<>();
  private long nextSearch = System.nanoTime();

  ConnectionPool(int files, int maxShared) {
    this.files = files;
    this.maxShared = maxShared;
  }

  void add(ConnectionLimit port) {
    ports.add(port);
  }

  void remove(ConnectionLimit port) {
    ports.remove(port);
  }

  /** Returns how many connections may stay open. */
  int shared() {
    int free = files;
    for (ConnectionLimit port : ports) {
      free -= port.reserve() + port.otherFiles();
    }
    return Math.min(maxShared, Math.max(MIN_SHARED, free));
  }

  /** Returns how many of those the other ports leave to this one. */
  int leftFor(ConnectionLimit port) {
    int left = shared();
    for (ConnectionLimit other : ports) {
      if (other != port) {
        left -= Math.max(0, other.open() - other.reserve());
      }
    }
    return left;
  }

  /** Returns true if there is a descriptor for one more connection. */
  synchronized boolean hasFileFor(ConnectionLimit port) {
    int used = 0;
    for (ConnectionLimit each : ports) {
      used += Math.max(0, each.descriptors() - each.reserve());
    }
    return used < shared() || port.descriptors() < port.reserve();
  }

  /**
   * Closes connections, at no higher risk than this, until the port needs at most {@code ofReserve}
   * files of its reserve.
   */
  synchronized void makeRoom(ConnectionLimit port, int ofReserve, Risk accepted) {
    while (port.open() > leftFor(port) + ofReserve && findCandidate(accepted)) {
      Candidate next = candidates.remove();
      boolean makesRoom = next.port() == port || next.port().open() > next.port().reserve();
      EvictableEndPoint end = next.end().get();
      if (makesRoom && end != null && end.evict(accepted)) {
        next.port().onClosed(end.getChannel());
      }
    }
  }

  private boolean findCandidate(Risk accepted) {
    if (!hasCandidate(accepted) && System.nanoTime() - nextSearch >= 0) {
      candidates.clear();
      ports.stream()
          .flatMap(port ->
              port.endPoints()
                  .map(end ->
                      new Candidate(port, new WeakReference<>(end), end.risk(), end.getIdleFor())))
          .filter(candidate -> candidate.risk() != Risk.BUSY)
          .sorted(
              Comparator.comparing(Candidate::risk).thenComparingLong(each -> -each.idleMillis()))
          .forEach(candidates::add);
      nextSearch = System.nanoTime() + SEARCH_NANOS;
    }
    return hasCandidate(accepted);
  }

  private boolean hasCandidate(Risk accepted) {
    return !candidates.isEmpty() && candidates.element().risk().compareTo(accepted) <= 0;
  }
}
