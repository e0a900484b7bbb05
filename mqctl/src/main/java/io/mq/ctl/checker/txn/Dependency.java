package io.mq.ctl.checker.txn;

import io.mq.ctl.checker.txn.Level.Order;

/** Why one transaction must come before another. Of two reasons, the earlier one here is shown. */
enum Dependency {
  /** The second replaced, or appended to, what the first wrote. */
  WRITE_WRITE("ww"),
  /** The second read what the first wrote. */
  WRITE_READ("wr"),
  /** The first's append was read, and the second's never was. */
  WRITE_UNREAD_WRITE("ww"),
  /** The first read a key without the second's write: an anti-dependency. */
  READ_WRITE("rw"),
  /** The same process ran the first and then the second. */
  PROCESS("process"),
  /** The first ended before the second began. */
  REAL_TIME("rt"),
  /** The first read a value whose write had ended before the second began to write the key. */
  READ_LATER_WRITE("rw"),
  /** Leads out of a junction of the {@link Graph}, and continues the edge that led into it. */
  ONWARD("");

  /** Takes edges. */
  interface Sink {

    /**
     * Takes an edge between two nodes of the {@link Graph}.
     *
     * @param fromStep the step of {@code from} that proves it, or NONE
     * @param toStep the step of {@code to} that proves it, or NONE
     */
    void accept(Dependency kind, int from, int to, int fromStep, int toStep);
  }

  private final String label;

  Dependency(String label) {
    this.label = label;
  }

  /** Returns the abbreviation that the literature uses. */
  String label() {
    return label;
  }

  boolean isAnti() {
    return this == READ_WRITE || this == READ_LATER_WRITE;
  }

  /** Returns what a level must demand for this dependency to exist. */
  Order order() {
    return switch (this) {
      case REAL_TIME, READ_LATER_WRITE -> Order.REAL_TIME;
      case PROCESS -> Order.SESSION;
      default -> Order.ANY;
    };
  }

  boolean holdsIn(Order demanded) {
    return order() == Order.ANY || order() == demanded;
  }
}
