package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.point.Trap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** How a fault strikes at a point. Each of these can hide a bug that another one shows. */
public enum FaultVariant {
  /** The defaults of a schedule: before a kill, the other threads answer, but do not write. */
  USUAL,
  THREADS_RUN,
  THREADS_STOP,
  DROPS_BYTES_AND_RUNS_ON(DiskError.SYNC_DROPS_BYTES, true),
  DROPS_BYTES(DiskError.SYNC_DROPS_BYTES, false),
  KEEPS_BYTES_AND_RUNS_ON(DiskError.SYNC_KEEPS_BYTES, true),
  KEEPS_BYTES(DiskError.SYNC_KEEPS_BYTES, false),
  FULL_ONCE_AND_RUNS_ON(DiskError.FULL_ONCE, true),
  FULL_ONCE(DiskError.FULL_ONCE, false),
  STAYS_FULL_AND_RUNS_ON(DiskError.STAYS_FULL, true),
  STAYS_FULL(DiskError.STAYS_FULL, false);

  private final Optional<DiskError> error;
  private final boolean runsOn;

  FaultVariant() {
    error = Optional.empty();
    runsOn = false;
  }

  FaultVariant(DiskError error, boolean runsOn) {
    this.error = Optional.of(error);
    this.runsOn = runsOn;
  }

  /** Returns the variants of an outage in the first pass. Each is an attempt of its own. */
  public static List<FaultVariant> of(Outage outage) {
    return outage
        .error()
        .map(error ->
            error.failsSync()
                ? List.of(DROPS_BYTES_AND_RUNS_ON, KEEPS_BYTES)
                : List.of(FULL_ONCE_AND_RUNS_ON, STAYS_FULL_AND_RUNS_ON))
        .orElse(List.of(USUAL));
  }

  /** Returns the same error with the other time for the restart. */
  public FaultVariant flipped() {
    return Stream.of(values())
        .filter(it -> it.error.equals(error) && it.runsOn != runsOn)
        .findFirst()
        .orElseThrow();
  }

  public Optional<DiskError> error() {
    return error;
  }

  /**
   * Returns true if the node runs on until the failed step has come again. If not, it is restarted
   * at once.
   */
  public boolean runsOn() {
    return runsOn;
  }

  public Optional<Trap.Threads> threads() {
    return switch (this) {
      case THREADS_RUN -> Optional.of(Trap.Threads.RUN);
      case THREADS_STOP -> Optional.of(Trap.Threads.STOP);
      default -> Optional.empty();
    };
  }

  /** Returns the settings of its fault, where they are not the defaults of a schedule. */
  public Map<String, String> settings() {
    return error
        .map(it ->
            switch (it) {
              case SYNC_KEEPS_BYTES -> Map.of("bytes", "cached");
              case STAYS_FULL -> Map.of("calls", "0");
              case SYNC_DROPS_BYTES, FULL_ONCE, READ_ONLY -> Map.<String, String>of();
            })
        .orElse(Map.of());
  }
}
