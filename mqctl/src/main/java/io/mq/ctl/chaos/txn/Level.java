package io.mq.ctl.chaos.txn;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The isolation levels. Each forbids all anomalies that the ones before it forbid. */
public enum Level {
  READ_UNCOMMITTED,
  READ_COMMITTED,
  SNAPSHOT_ISOLATION,
  /** As Adya defines it: it differs from serializable only in predicates, which no history has. */
  REPEATABLE_READ,
  SERIALIZABLE,
  STRICT_SERIALIZABLE;

  /** Returns the names of all levels. */
  public static List<String> names() {
    return Arrays.stream(values()).map(Level::toString).toList();
  }

  /** Returns the level with a name such as {@code read-committed}. */
  public static Optional<Level> named(String name) {
    return Arrays.stream(values()).filter(level -> level.toString().equals(name)).findFirst();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
