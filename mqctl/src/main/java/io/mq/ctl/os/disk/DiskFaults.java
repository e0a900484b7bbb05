package io.mq.ctl.os.disk;

import io.mq.ctl.os.disk.DiskRecord.Hits;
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
    long failures;

    /** When a full disk met its first call, or null. */
    Long fullSinceNanos;

    boolean hasSpareBlock = true;

    State(ActiveFault fault) {
      random = fault.random(0);
    }
  }

  /** The bounds within which appends may still fill the last block of a file on a full disk. */
  private static final long MAX_FILLING_WRITES = 64;

  private static final long MAX_FILLING_NANOS = 250_000_000;

  private final FaultTable table;
  private final Map<ActiveFault, State> states = new WeakHashMap<>();
  private final Map<Effect.Type, Long> hits = new EnumMap<>(Effect.Type.class);
  private Optional<DiskError> ofThisSync = Optional.empty();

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
    return fullDisk().isPresent();
  }

  private Optional<State> fullDisk() {
    return table.withEffect(FullDisk.class).stream()
        .filter(fault -> mayFail(fault, ((FullDisk) fault.spec().effect()).calls()))
        .map(this::state)
        .findFirst();
  }

  private boolean mayFail(ActiveFault fault, long calls) {
    return calls == 0 || state(fault).failures < calls;
  }

  /** Fails a call that needs space on a full disk, unless the fault has just ended. */
  long refuseSpace(long bytes) {
    Optional<State> state = fullDisk();
    state.ifPresent(each -> each.failures++);
    return state.isPresent() ? 0 : bytes;
  }

  /**
   * Returns how many bytes of a write fit on the full disk: those that have blocks, and for the
   * first write perhaps one block more. A program that appends little at a time is refused at once,
   * or the fault would be over before it matters.
   */
  long room(SpaceDemand write) {
    long length = write.length();
    State state = fullDisk().orElse(null);
    if (state == null) {
      return length;
    }
    long now = System.nanoTime();
    state.fullSinceNanos = state.fullSinceNanos == null ? now : state.fullSinceNanos;
    long room = write.room();
    if (room == 0 && length > Loss.PAGE && state.hasSpareBlock) {
      room = Loss.PAGE;
    }
    state.hasSpareBlock = false;
    boolean isFilling =
        room / MAX_FILLING_WRITES < length && now - state.fullSinceNanos < MAX_FILLING_NANOS;
    return room > 0 && (room < length || isFilling) ? Math.min(room, length) : refuseSpace(length);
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

  /** Makes the sync that is being answered fail, whatever faults are active. */
  void failThisSync(Optional<DiskError> error) {
    ofThisSync = error;
  }

  /** Returns how the sync that is being answered fails, if it does. */
  Optional<DiskError> failsSync() {
    if (ofThisSync.isPresent()) {
      return ofThisSync;
    }
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      if (fault.spec().effect() instanceof FailForce(double rate, long calls, boolean keepsBytes)
          && mayFail(fault, calls)
          && state(fault).random.nextDouble() < rate) {
        state(fault).failures++;
        return Optional.of(keepsBytes ? DiskError.SYNC_KEEPS_BYTES : DiskError.SYNC_DROPS_BYTES);
      }
    }
    return Optional.empty();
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

  /** Ends the faults of the disk that do not outlive a process, as a power loss does for mqnode. */
  void powerLost() {
    table.withEffect(DiskEffect.class).stream()
        .filter(fault -> !fault.spec().effect().isLasting())
        .forEach(fault -> table.clear(fault.id()));
  }
}
