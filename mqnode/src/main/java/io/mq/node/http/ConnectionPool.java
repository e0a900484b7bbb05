package io.mq.node.http;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The file descriptors that the ports of a process share. Each port has a small reserve that no
 * other can take, and any port may use the rest. When that is used up, the connections that have
 * been idle for longest are closed, whichever port they belong to, and after them those whose
 * request has stalled.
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

  private record Candidate(
      ConnectionLimit port, EvictableEndPoint end, boolean isIdle, long idleMillis) {}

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

  /** Closes idle connections until those of the port and {@code more} fit, or none is left. */
  synchronized void makeRoom(ConnectionLimit port, int more) {
    while (port.open() + more > leftFor(port) && hasCandidate()) {
      Candidate next = candidates.remove();
      boolean makesRoom = next.port() == port || next.port().open() > next.port().reserve();
      if (makesRoom && next.end().evict()) {
        next.port().onClosed(next.end().getChannel());
      }
    }
  }

  private boolean hasCandidate() {
    if (candidates.isEmpty() && System.nanoTime() - nextSearch >= 0) {
      List<Candidate> found = new ArrayList<>();
      for (ConnectionLimit port : ports) {
        port.endPoints()
            .filter(EvictableEndPoint::isEvictable)
            .forEach(end -> found.add(new Candidate(port, end, end.isIdle(), end.getIdleFor())));
      }
      found.sort(
          Comparator.comparing(Candidate::isIdle)
              .thenComparingLong(Candidate::idleMillis)
              .reversed());
      candidates.addAll(found);
      nextSearch = System.nanoTime() + SEARCH_NANOS;
    }
    return !candidates.isEmpty();
  }
}
