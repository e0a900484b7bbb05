package io.mq.node.server.fault;

import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.Effect.ClockJump;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock for the node's timers that faults make run fast or slowly, or jump. When a
 * drift ends, the clock continues from the time it shows. Thread-safe.
 */
public final class FaultyClock implements LongSupplier {

  private final FaultTable table;
  private final Timers timers;
  private final TreeSet<String> jumped = new TreeSet<>();
  private volatile Segment segment;

  /** At {@code realNanos} the clock shows {@code shownNanos}; it runs at {@code speed}. */
  private record Segment(long realNanos, long shownNanos, double speed) {
    long at(long real) {
      long passed = real - realNanos;
      return shownNanos + (speed == 1 ? passed : (long) (passed * speed));
    }
  }

  /** Creates a clock that starts at the real time. */
  public FaultyClock(FaultTable table, Timers timers) {
    this.table = table;
    this.timers = timers;
    long now = timers.nanoTime();
    this.segment = new Segment(now, now, 1);
    table.onChange(this::faultsChanged);
    faultsChanged();
  }

  @Override
  public long getAsLong() {
    return segment.at(timers.nanoTime());
  }

  private synchronized void faultsChanged() {
    long real = timers.nanoTime();
    long shown = segment.at(real);
    double speed = 1;
    TreeSet<String> active = new TreeSet<>();
    for (ActiveFault fault : table.withEffect(ClockEffect.class)) {
      active.add(fault.id());
      switch ((ClockEffect) fault.spec().effect()) {
        case ClockDrift(double factor) -> speed *= factor;
        case ClockJump(long jumpMillis) -> {
          if (jumped.add(fault.id())) {
            shown += TimeUnit.MILLISECONDS.toNanos(jumpMillis);
          }
        }
      }
    }
    jumped.retainAll(active);
    segment = new Segment(real, shown, speed);
  }
}
