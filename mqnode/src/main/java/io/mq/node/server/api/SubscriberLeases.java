package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The leases of one subscriber, which decide what its stream does next. Each lease takes one of the
 * subscriber's places for as long as it lasts.
 *
 * <p>A successful write does not show that a subscriber reads, because kernels and proxies buffer
 * it. The only sign of life is a receipt that comes back. If a lease expires, and none comes within
 * half a lease's time, the stream ends: a subscriber that is alive connects again, and one that
 * hangs does not. By then, the message may have been sent once more, but not twice.
 *
 * <p>Times are milliseconds of a monotonic clock. Not thread-safe.
 */
final class SubscriberLeases {

  /** What the stream does next. */
  sealed interface Step {

    /** Leases up to {@code room} messages, and waits no longer than {@code millis} for them. */
    record Lease(int room, long millis) implements Step {}

    /** Waits until a receipt comes back, but no longer than {@code millis}. */
    record Wait(long millis) implements Step {}

    record End() implements Step {}
  }

  private static final long NEVER = Long.MAX_VALUE;

  private record Held(int attempt, long expiry, boolean isExtended) {}

  private final int max;
  private final long leaseMillis;

  /** By message id. */
  private final Map<Long, Held> held = new HashMap<>();

  /** When the subscriber is given up, unless a receipt comes back first. */
  private long deadline = NEVER;

  SubscriberLeases(int max, long leaseMillis) {
    this.max = max;
    this.leaseMillis = leaseMillis;
  }

  /** Returns the next step, which takes no longer than {@code maxMillis}. */
  Step next(long now, long maxMillis) {
    long until = now + maxMillis;
    boolean hasExtended = false;
    for (var leases = held.values().iterator(); leases.hasNext(); ) {
      Held lease = leases.next();
      if (lease.expiry() <= now) {
        leases.remove();
        expiredAt(lease.expiry());
      } else {
        until = Math.min(until, lease.expiry());
        hasExtended |= lease.isExtended();
      }
    }
    if (deadline <= now) {
      // A new stream would not know of an extended lease, and would fill its place.
      return hasExtended ? new Step.Wait(until - now) : new Step.End();
    }
    long millis = Math.min(until, deadline) - now;
    return held.size() < max ? new Step.Lease(max - held.size(), millis) : new Step.Wait(millis);
  }

  /** Notes messages that are sent to the subscriber. */
  void delivered(List<Result.Delivered> messages, long now) {
    for (Result.Delivered message : messages) {
      Receipt receipt = message.receipt();
      Held earlier =
          held.put(receipt.messageId(), new Held(receipt.attempt(), now + leaseMillis, false));
      if (earlier != null) {
        expiredAt(now); // The queue has started that lease a little before this class.
      }
    }
  }

  /** Notes receipts that have come back. Those of other consumers are ignored. */
  void settled(Command.TopicCommand command, Result.ReceiptsChecked checked, long now) {
    checked.stale().forEach(this::release);
    for (Receipt receipt : checked.honoured()) {
      if (release(receipt)
          && command instanceof Command.Extend extend
          && extend.leaseMillis() > 0
          && extend.handling() != Command.Handling.FAILED) {
        held.put(
            receipt.messageId(), new Held(receipt.attempt(), now + extend.leaseMillis(), true));
      }
    }
  }

  /** Returns the lowest id of the messages that the subscriber holds. */
  OptionalLong oldestId() {
    return held.keySet().stream().mapToLong(Long::longValue).min();
  }

  /** Frees the place of a message that has left its topic without a receipt coming back. */
  void removed(long messageId) {
    held.remove(messageId);
  }

  /** Frees the place of a receipt. Returns false if it has none. */
  private boolean release(Receipt receipt) {
    Held lease = held.get(receipt.messageId());
    if (lease == null || lease.attempt() != receipt.attempt()) {
      return false;
    }
    held.remove(receipt.messageId());
    deadline = NEVER;
    return true;
  }

  private void expiredAt(long time) {
    deadline = Math.min(deadline, time + leaseMillis / 2);
  }
}
