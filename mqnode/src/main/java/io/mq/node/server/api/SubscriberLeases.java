package io.mq.node.server.api;

import io.mq.node.queue.command.Receipt;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * The leases of one subscriber, which decide how many more messages it gets.
 *
 * <p>A successful write does not show that a subscriber reads, because kernels and proxies buffer
 * it. The only sign of life is a receipt that comes back, even a stale one. After a lease has
 * expired, the subscriber gets one more batch, since it may have skipped a message in order to get
 * it again. It then gets nothing until it shows a sign of life.
 *
 * <p>Times are those of {@link System#nanoTime}. Not thread-safe.
 */
final class SubscriberLeases {

  /** The time that a subscriber has for a sign of life after its last batch. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** A slow subscriber works through its old batches first, so their receipts must still count. */
  private static final int REMEMBERED_BATCHES = 4;

  private enum State {
    ALIVE,
    /** A lease has expired since the last sign of life, so the next batch is the last. */
    SUSPECT,
    PAUSED
  }

  /**
   * A place among the unacknowledged messages. An extension does not keep that place for longer,
   * because subscribers also extend a lease to put a failed message aside.
   */
  private record Lease(Receipt receipt, long expiry, boolean isExtended) {}

  private final int max;
  private final long leaseNanos;

  /** By message id. A receipt may come back without its tag, so these have none. */
  private final Map<Long, Lease> held = new HashMap<>();

  private final SequencedSet<Receipt> expired = new LinkedHashSet<>();
  private State state = State.ALIVE;
  private long lastBatch;

  SubscriberLeases(int max, long leaseMillis) {
    this.max = max;
    this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
  }

  /** Returns how many messages the subscriber may get now. */
  int room(long now) {
    expireUntil(now);
    return state == State.PAUSED ? 0 : max - held.size();
  }

  /** Returns when the next lease expires, or {@code latest} if that is earlier. */
  long nextExpiry(long latest) {
    long next = latest;
    for (Lease lease : held.values()) {
      next = lease.expiry() - next < 0 ? lease.expiry() : next;
    }
    return next;
  }

  /** Returns true if the subscriber has let all leases expire, and its time is up. */
  boolean isGone(long now) {
    expireUntil(now);
    return state == State.PAUSED && held.isEmpty() && now - lastBatch >= PATIENCE_NANOS;
  }

  /** Notes a batch of messages that is sent to the subscriber. */
  void delivered(List<Receipt> receipts, long now) {
    expireUntil(now);
    for (Receipt receipt : receipts) {
      Lease lease = new Lease(receipt.withTag(Receipt.NO_TAG), now + leaseNanos, false);
      Lease earlier = held.put(receipt.messageId(), lease);
      if (earlier != null) {
        noteExpiry(earlier); // The queue has started that lease a little before this class.
      }
    }
    lastBatch = now;
    if (state == State.SUSPECT) {
      state = State.PAUSED;
    }
  }

  /** Notes receipts whose leases are over. Those of other consumers are ignored. */
  void ended(Collection<Receipt> receipts) {
    for (Receipt receipt : receipts) {
      if (forget(receipt)) {
        state = State.ALIVE;
      }
    }
  }

  /** Notes receipts whose leases now last longer. Those of other consumers are ignored. */
  void extended(Collection<Receipt> receipts) {
    for (Receipt receipt : receipts) {
      if (isHeld(receipt)) {
        Lease lease = held.get(receipt.messageId());
        held.put(receipt.messageId(), new Lease(lease.receipt(), lease.expiry(), true));
        state = State.ALIVE;
      } else if (expired.contains(receipt.withTag(Receipt.NO_TAG))) {
        state = State.ALIVE;
      }
    }
  }

  private boolean isHeld(Receipt receipt) {
    Lease lease = held.get(receipt.messageId());
    return lease != null && lease.receipt().attempt() == receipt.attempt();
  }

  /** Returns true if the receipt was one of this subscriber. */
  private boolean forget(Receipt receipt) {
    if (isHeld(receipt)) {
      held.remove(receipt.messageId());
      return true;
    }
    return !expired.isEmpty() && expired.remove(receipt.withTag(Receipt.NO_TAG));
  }

  private void expireUntil(long now) {
    for (var leases = held.values().iterator(); leases.hasNext(); ) {
      Lease lease = leases.next();
      if (lease.expiry() - now <= 0) {
        leases.remove();
        noteExpiry(lease);
      }
    }
  }

  private void noteExpiry(Lease lease) {
    expired.add(lease.receipt());
    if (expired.size() > REMEMBERED_BATCHES * max) {
      expired.removeFirst();
    }
    if (state == State.ALIVE && !lease.isExtended()) {
      state = State.SUSPECT;
    }
  }
}
