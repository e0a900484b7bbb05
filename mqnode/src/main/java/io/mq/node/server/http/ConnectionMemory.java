package io.mq.node.server.http;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Limits the heap that the connections of a port hold, apart from the bodies, which the {@link
 * TransferBudget} counts. Their number alone is no limit: a client decides whether its connection
 * takes 3 KiB or 300, and needs no credentials for that.
 *
 * <p>When memory runs low, connections that wait for their clients are closed, first those that
 * have held the most for the longest time. If that is not enough, the port refuses to let requests
 * wait, and then refuses all requests but probes. Thread-safe.
 */
final class ConnectionMemory {

  private static final double ENOUGH = 0.8;
  private static final double LOW = 0.9;
  private static final double NO_WAITS = 0.95;

  /** A search visits all connections, so one that has freed too little is not repeated at once. */
  private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long maxBytes;
  private final Supplier<Stream<EvictableEndPoint>> connections;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicBoolean isSearching = new AtomicBoolean();
  private volatile long nextSearch = System.nanoTime();

  ConnectionMemory(long maxBytes, Supplier<Stream<EvictableEndPoint>> connections) {
    this.maxBytes = maxBytes;
    this.connections = connections;
  }

  /**
   * Counts memory that is in use already, or releases some if negative.
   *
   * @param selector closes other connections, since the caller may hold the locks of its own
   */
  void add(long bytes, Executor selector) {
    if (usedBytes.addAndGet(bytes) > LOW * maxBytes
        && bytes > 0
        && System.nanoTime() - nextSearch >= 0
        && isSearching.compareAndSet(false, true)) {
      selector.execute(this::makeRoom);
    }
  }

  long usedBytes() {
    return usedBytes.get();
  }

  boolean hasRoomToWait() {
    return usedBytes.get() <= NO_WAITS * maxBytes;
  }

  boolean isExhausted() {
    return usedBytes.get() > maxBytes;
  }

  private void makeRoom() {
    try {
      // Each cost is read once: sorting fails if a key changes meanwhile.
      List<EvictableEndPoint> costliest =
          connections
              .get()
              .filter(EvictableEndPoint::wastesMemory)
              .map(end -> Map.entry(end, end.heapBytes() * (end.getIdleFor() + 1)))
              .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
              .map(Map.Entry::getKey)
              .toList();
      for (EvictableEndPoint end : costliest) {
        if (usedBytes.get() <= ENOUGH * maxBytes) {
          return;
        }
        end.evictForMemory();
      }
      nextSearch = System.nanoTime() + SEARCH_NANOS;
    } finally {
      isSearching.set(false);
    }
  }
}
