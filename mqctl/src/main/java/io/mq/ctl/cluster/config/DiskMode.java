package io.mq.ctl.cluster.config;

/** The values of the field {@code disk_faults}: false, true, strict and posix. */
public enum DiskMode {
  OFF,
  ON,
  STRICT,
  POSIX;

  /** Returns true if the nodes run under the supervisor, which power losses need. */
  public boolean isSupervised() {
    return this != OFF;
  }

  /** Returns true if a power loss also drops names whose directory was not synced. */
  public boolean isStrict() {
    return this == STRICT || isPosix();
  }

  /** Returns true if a power loss may leave states that POSIX allows, but Linux never leaves. */
  public boolean isPosix() {
    return this == POSIX;
  }
}
