/**
 * Job: runs the clients of a workload at a rate, and records their operations.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code checker.workload} and {@code ctl.support};
 * nothing of faults.
 */
package io.mq.ctl.chaos.drive.load;
