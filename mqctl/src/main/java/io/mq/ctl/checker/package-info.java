/**
 * Job: the wing that knows what clients do, and checks their histories. It needs no cluster. {@code
 * workload} has the operations and the checker of each workload, {@code txn} checks transactions,
 * and {@code jepsen} reads the histories of other tools.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.support}; no other wing.
 */
package io.mq.ctl.checker;
