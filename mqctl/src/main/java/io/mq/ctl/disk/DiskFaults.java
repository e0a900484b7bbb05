package io.mq.ctl.disk;

import io.mq.ctl.disk.DiskRecord.Hits;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultTable;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.random.RandomGenerator;

/** Decides what the active faults of a node do to each call. Not thread-safe. */
final class DiskFaults {

  private static final class State {
    final RandomGenerator random;
    long syncs;

    State(ActiveFault fault) {
      random = fault.random(0);
    }
  }

  private final FaultTable table;
  private final Map<ActiveFault, State> states = new WeakHashMap<>();
  private final Map<Effect.Type, Long> hits = new EnumMap<>(Effect.Type.class);

  DiskFaults(FaultTable table) {
    this.table = table;
  }

  private State state(ActiveFault fault) {
    return states.computeIfAbsent(fault, State::new);
  }

  /** Counts a call that an effect has affected. */
  void count(Effect.Type effect) {
    hits.merge(effect, 1L, Long::sum);
  }

  List<Hits> hits() {
    return hits.entrySet().stream()
        .map(each -> new Hits(each.getKey().toString(), each.getValue()))
        .toList();
  }

  boolean isFull() {
    return !table.withEffect(FullDisk.class).isEmpty();
  }

  boolean isSlow() {
    return !table.withEffect(SlowForce.class).isEmpty();
  }

  long syncDelayMillis() {
    long millis = 0;
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      if (fault.spec().effect() instanceof SlowForce(long delay, long jitter)) {
        millis += delay + state(fault).random.nextLong(-jitter, jitter + 1);
      }
    }
    return millis;
  }

  boolean failsSync() {
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      if (fault.spec().effect() instanceof FailForce(double rate)
          && state(fault).random.nextDouble() < rate) {
        return true;
      }
    }
    return false;
  }

  /** Counts a sync. If the power fails now, returns the generator that chooses what is lost. */
  Optional<RandomGenerator> cutsPowerAtSync() {
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      if (fault.spec().effect() instanceof TornTail(long atFsync)
          && ++state(fault).syncs == atFsync) {
        return Optional.of(state(fault).random);
      }
    }
    return Optional.empty();
  }

  /** If the next write is to be torn, returns the generator that chooses where. */
  Optional<RandomGenerator> tearsWrite() {
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      if (fault.spec().effect() instanceof TornTail(long atFsync) && atFsync == 0) {
        return Optional.of(state(fault).random);
      }
    }
    return Optional.empty();
  }

  /** Ends the faults of the disk, as a power loss does for mqnode, which keeps them in memory. */
  void powerLost() {
    table.withEffect(DiskEffect.class).forEach(fault -> table.clear(fault.id()));
  }
}
