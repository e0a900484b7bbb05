package io.mq.node.server.fault;

import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Whether, when and how often one message is delivered under faults. Not thread-safe. */
final class Delivery {

  /** What a fault keeps between the messages of a link. */
  static final class FaultState {
    private final RandomGenerator random;
    private long lastNanos;

    FaultState(RandomGenerator random, long nowNanos) {
      this.random = random;
      this.lastNanos = nowNanos;
    }

    private boolean happens(double rate) {
      return random.nextDouble() < rate;
    }

    /** Returns a time that is not before that of the previous message. */
    private long inOrder(long nanos) {
      lastNanos = lastNanos - nanos > 0 ? lastNanos : nanos;
      return lastNanos;
    }
  }

  private long dueNanos;
  private boolean lost;
  private boolean reset;
  private int copies = 1;

  Delivery(long nowNanos) {
    this.dueNanos = nowNanos;
  }

  /**
   * Applies one fault. Draws from its random generator for every message, even if another fault has
   * dropped it, so that the seed alone determines which messages are affected.
   *
   * @return whether the fault has changed the delivery
   */
  boolean apply(NetworkEffect effect, FaultState state, int bytes) {
    boolean wasLost = isLost();
    long dueBefore = dueNanos;
    int copiesBefore = copies;
    switch (effect) {
      case Block() -> lost = true;
      case Drop(double rate) -> lost |= state.happens(rate);
      case Duplicate(double rate) -> copies += state.happens(rate) ? 1 : 0;
      case Reset(double rate) -> reset |= state.happens(rate);
      case Reorder(double rate, long delayMillis) -> {
        if (state.happens(rate)) {
          dueNanos += TimeUnit.MILLISECONDS.toNanos(delayMillis);
        }
      }
      case Delay(long delayMillis, long jitterMillis) -> {
        long jitter = TimeUnit.MILLISECONDS.toNanos(jitterMillis);
        long nanos =
            TimeUnit.MILLISECONDS.toNanos(delayMillis)
                + (jitter == 0 ? 0 : state.random.nextLong(-jitter, jitter + 1));
        dueNanos = state.inOrder(dueNanos + nanos);
      }
      case Bandwidth(long bytesPerSecond) -> {
        double nanos = TimeUnit.SECONDS.toNanos(1) * (double) bytes / bytesPerSecond;
        dueNanos = state.inOrder(state.inOrder(dueNanos) + (long) nanos);
      }
    }
    return effect instanceof Block
        || isLost() != wasLost
        || dueNanos != dueBefore
        || copies != copiesBefore;
  }

  /** Returns true if the message is dropped. */
  boolean isLost() {
    return lost || reset;
  }

  /** Returns true if the connection must be closed. */
  boolean isReset() {
    return reset;
  }

  /** Returns how often the message is delivered. */
  int copies() {
    return copies;
  }

  /** Returns when the message is delivered. */
  long dueNanos() {
    return dueNanos;
  }
}
