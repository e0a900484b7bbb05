package io.mq.ctl.cluster.config;

import java.util.Optional;

/**
 * What a cluster file says about disk faults of another program.
 *
 * @param damage a glob for the files in a data folder that {@code bit-flip} and {@code truncate}
 *     choose from
 */
public record DiskSettings(Mode mode, Optional<String> damage) {

  /** The values of the field {@code disk_faults}: false, true, strict and posix. */
  public enum Mode {
    OFF,
    ON,
    STRICT,
    POSIX
  }

  /** The settings of a file that names none. */
  public static final DiskSettings NONE = new DiskSettings(Mode.OFF, Optional.empty());

  /** Returns true if the nodes run under the supervisor, which power losses need. */
  public boolean isSupervised() {
    return mode != Mode.OFF;
  }

  /** Returns true if a power loss also drops names whose directory was not synced. */
  public boolean isStrict() {
    return mode == Mode.STRICT || isPosix();
  }

  /** Returns true if a power loss may leave states that POSIX allows, but Linux never leaves. */
  public boolean isPosix() {
    return mode == Mode.POSIX;
  }
}
