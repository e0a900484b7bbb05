package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Level.READ_COMMITTED;
import static io.mq.ctl.checker.txn.Level.READ_UNCOMMITTED;
import static io.mq.ctl.checker.txn.Level.REPEATABLE_READ;
import static io.mq.ctl.checker.txn.Level.SNAPSHOT_ISOLATION;
import static io.mq.ctl.checker.txn.Level.STRICT_SERIALIZABLE;
import static io.mq.ctl.checker.txn.Level.STRONG_SESSION_SERIALIZABLE;
import static io.mq.ctl.checker.txn.Level.STRONG_SESSION_SNAPSHOT_ISOLATION;
import static io.mq.ctl.checker.txn.Level.STRONG_SNAPSHOT_ISOLATION;

import io.mq.shared.check.Violation;

/** What can be wrong with a history, the worst first. */
enum Anomaly {
  GARBAGE_READ("GARBAGE_READ", "a read returned a value that was never written", READ_UNCOMMITTED),
  DUPLICATE_APPEND("DUPLICATE_APPEND", "an append took effect twice", READ_UNCOMMITTED),
  G0("G0", "transactions overwrote each other (dirty write)", READ_UNCOMMITTED),
  G1A("G1a", "a read returned a write that was rolled back (aborted read)", READ_COMMITTED),
  G1B("G1b", "a read returned a half-done transaction (intermediate read)", READ_COMMITTED),
  // Read uncommitted allows this: one of the reads may have seen an append that was rolled back.
  INCOMPATIBLE_ORDER(
      "INCOMPATIBLE_ORDER", "two reads disagree on the order of a list", READ_COMMITTED),
  FUTURE_READ("FUTURE_READ", "a transaction read what it wrote only later", READ_COMMITTED),
  G1C("G1c", "transactions saw each other's writes (circular information flow)", READ_COMMITTED),
  LOST_UPDATE(
      "LOST_UPDATE", "two transactions changed the same value (lost update)", SNAPSHOT_ISOLATION),
  INTERNAL(
      "INTERNAL",
      "a transaction contradicts its own reads or writes (internal inconsistency)",
      SNAPSHOT_ISOLATION),
  G_SINGLE(
      "G-single",
      "a transaction missed a write that came before it (read skew)",
      SNAPSHOT_ISOLATION),
  G_NONADJACENT(
      "G-nonadjacent",
      "transactions saw writes in different orders (long fork)",
      SNAPSHOT_ISOLATION),
  G2_ITEM("G2-item", "transactions missed each other's writes (write skew)", REPEATABLE_READ),
  FRACTURED_READ(
      "FRACTURED_READ",
      "a transaction saw only part of another one's writes (fractured read)",
      SNAPSHOT_ISOLATION),
  NO_WRITE_ORDER("NO_WRITE_ORDER", "no order of the writes explains the reads", SNAPSHOT_ISOLATION),
  G0_PROCESS(
      "G0-process",
      "a write was put before an earlier one of its session",
      STRONG_SESSION_SNAPSHOT_ISOLATION),
  G1C_PROCESS(
      "G1c-process",
      "a transaction depends on a later one of its session",
      STRONG_SESSION_SNAPSHOT_ISOLATION),
  G_SINGLE_PROCESS(
      "G-single-process",
      "a transaction missed a write that came before it in its session",
      STRONG_SESSION_SNAPSHOT_ISOLATION),
  G_NONADJACENT_PROCESS(
      "G-nonadjacent-process",
      "sessions saw writes in different orders",
      STRONG_SESSION_SNAPSHOT_ISOLATION),
  G2_ITEM_PROCESS(
      "G2-item-process",
      "transactions missed each other's writes, against the order of their sessions",
      STRONG_SESSION_SERIALIZABLE),
  G0_REALTIME(
      "G0-realtime",
      "a write was put before one that had already ended",
      STRONG_SNAPSHOT_ISOLATION),
  G1C_REALTIME(
      "G1c-realtime",
      "a transaction depends on one that had not yet begun",
      STRONG_SNAPSHOT_ISOLATION),
  G_SINGLE_REALTIME(
      "G-single-realtime",
      "a transaction missed a write that had already taken effect (stale read)",
      STRONG_SNAPSHOT_ISOLATION),
  G_NONADJACENT_REALTIME(
      "G-nonadjacent-realtime",
      "transactions missed writes in a way that no order in real time explains",
      STRONG_SNAPSHOT_ISOLATION),
  G2_ITEM_REALTIME(
      "G2-item-realtime",
      "transactions missed each other's writes, against their order in real time",
      STRICT_SERIALIZABLE);

  @SuppressWarnings("ImmutableEnumChecker") // A kind has only final strings.
  private final Violation.Kind kind;

  private final Level weakest;

  Anomaly(String name, String words, Level weakest) {
    this.kind = new Violation.Kind(name, words);
    this.weakest = weakest;
  }

  Violation.Kind kind() {
    return kind;
  }

  /** Returns the weakest level that can forbid it. A search may refute only a stronger one. */
  Level weakest() {
    return weakest;
  }
}
