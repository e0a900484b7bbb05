package io.mq.node.server.http;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for request bodies and responses in flight. When it runs low, the slowest
 * connections are closed, but none that moves {@link Transfer#STEP_BYTES} a second. Thread-safe.
 */
public final class TransferBudget {

  private static final double LOW_MEMORY = 0.75;
  private static final int IDLE_PARTS = 8;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final Set<Transfer> active = ConcurrentHashMap.newKeySet();

  /** A budget of {@code maxBytes} for all requests together. */
  TransferBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Starts the transfer of a request; {@code disconnect} is called if its client is too slow. */
  Transfer begin(Runnable disconnect) {
    closeSlowest();
    return new Transfer(this, disconnect);
  }

  /** Returns the bytes in use. */
  public long usedBytes() {
    return usedBytes.get();
  }

  /**
   * Reserves memory only if at least the same amount stays free, so that large requests cannot use
   * up the room of small ones.
   */
  boolean tryReserve(long bytes) {
    while (true) {
      long used = usedBytes.get();
      if (!fits(used, bytes)) {
        return false;
      }
      if (usedBytes.compareAndSet(used, used + bytes)) {
        return true;
      }
    }
  }

  /** Returns true if {@link #tryReserve} succeeds while so much is in use. */
  boolean fits(long used, long bytes) {
    return bytes == 0 || used + 2 * bytes <= maxBytes;
  }

  /** Reserves any amount, even beyond the budget, but only while little else is in use. */
  boolean tryReserveAlone(long bytes) {
    long idle = maxBytes / IDLE_PARTS;
    return usedBytes.getAndUpdate(used -> used <= idle ? used + bytes : used) <= idle;
  }

  /** Counts memory that is in use already, or releases some if negative. */
  void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  void started(Transfer transfer) {
    active.add(transfer);
  }

  /** Returns false if the transfer was too slow and its connection is being closed. */
  boolean stopped(Transfer transfer) {
    return active.remove(transfer);
  }

  /** Closes slow connections while memory is low. */
  void closeSlowest() {
    if (isLow()) {
      long now = System.nanoTime();
      // Each start is read once: sorting fails if a key changes meanwhile.
      List<Transfer> slowest =
          active.stream()
              .filter(transfer -> transfer.isSlow(now))
              .map(transfer -> Map.entry(transfer, transfer.stepStart() - now))
              .sorted(Map.Entry.comparingByValue())
              .map(Map.Entry::getKey)
              .toList();
      for (Transfer transfer : slowest) {
        if (isLow() && active.remove(transfer)) {
          transfer.disconnect();
        }
      }
    }
  }

  private boolean isLow() {
    return usedBytes.get() > LOW_MEMORY * maxBytes;
  }
}
