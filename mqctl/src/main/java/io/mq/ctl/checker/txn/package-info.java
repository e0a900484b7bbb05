/**
 * Job: finds the anomalies in a history of transactions, and tells which isolation levels they rule
 * out. The anomalies are those of Adya (1999); inferring them from what clients saw is the method
 * of Kingsbury and Alvaro (2020).
 *
 * <p>Import rule: collections of the JDK, {@code shared.history} and {@code shared.check}. No
 * threads, clocks, I/O or randomness.
 *
 * <p>{@link io.mq.ctl.checker.txn.Transactions} keeps a history in arrays of numbers. An {@code
 * Inference} checks each read and derives which transaction must precede which. {@code Graph}
 * stores these dependencies, {@code CycleSearch} finds cycles among them, and {@code Cycle} puts
 * one into words. Each step takes time and memory in proportion to the history. Where that leaves
 * the order of writes open, {@code WriteOrderSearch} looks for one within a limit. {@code
 * MissingWrites} compares the committed writes with the final reads.
 *
 * <p>A transaction of unknown outcome has no known reads and no known end. So a dependency leads
 * out of it only if one of its writes was read, and only then can it be part of a cycle. From read
 * committed on, that read proves that it committed, or is an anomaly itself.
 */
package io.mq.ctl.checker.txn;
