package io.mq.ctl.checker.txn;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The isolation levels. None is weaker than one before it. */
public enum Level {
  READ_UNCOMMITTED(Order.ANY, "PL-1"),
  READ_COMMITTED(Order.ANY, "PL-2"),
  SNAPSHOT_ISOLATION(Order.ANY, "PL-SI"),
  /** As Adya defines it: it differs from serializable only in predicates, which no history has. */
  REPEATABLE_READ(Order.ANY, "PL-2.99"),
  SERIALIZABLE(Order.ANY, "PL-3 conflict-serializable"),
  STRONG_SESSION_SNAPSHOT_ISOLATION(Order.SESSION, ""),
  STRONG_SESSION_SERIALIZABLE(Order.SESSION, ""),
  STRONG_SNAPSHOT_ISOLATION(Order.REAL_TIME, ""),
  STRICT_SERIALIZABLE(Order.REAL_TIME, "PL-SS strong-serializable");

  /** Which transactions must take effect in the order in which they ran. */
  enum Order {
    ANY,
    /** Those of one process. */
    SESSION,
    /** All that did not overlap. */
    REAL_TIME
  }

  private final Order order;

  /** The other names that Elle has for the level. */
  private final String aliases;

  Level(Order order, String aliases) {
    this.order = order;
    this.aliases = aliases;
  }

  /** Returns the names of all levels. */
  public static List<String> names() {
    return Arrays.stream(values()).map(Level::toString).toList();
  }

  /** Returns the level with a name such as {@code read-committed}, or with one of Elle's. */
  public static Optional<Level> named(String name) {
    return Arrays.stream(values())
        .filter(level -> List.of((level + " " + level.aliases).split(" ", 0)).contains(name))
        .findFirst();
  }

  Order order() {
    return order;
  }

  /** Returns true if a read must show all that was committed before its transaction began. */
  public boolean needsRealTime() {
    return order == Order.REAL_TIME;
  }

  /** Returns the level that remains without the demands on the order. */
  Level isolation() {
    return switch (this) {
      case STRONG_SESSION_SNAPSHOT_ISOLATION, STRONG_SNAPSHOT_ISOLATION -> SNAPSHOT_ISOLATION;
      case STRONG_SESSION_SERIALIZABLE, STRICT_SERIALIZABLE -> SERIALIZABLE;
      default -> this;
    };
  }

  /** Returns true for the six levels of which each implies the one before. Every check has them. */
  boolean isBasic() {
    return order == Order.ANY || this == STRICT_SERIALIZABLE;
  }

  /** Returns true if this level forbids all that the other forbids. */
  public boolean implies(Level other) {
    return isolation().compareTo(other.isolation()) >= 0 && order.compareTo(other.order) >= 0;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
