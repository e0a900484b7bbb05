/**
 * Job: the {@code SystemUnderTest}, which is all that a chaos run knows about the nodes. A system
 * {@code Offers} some of the {@code Need}s that faults have. The implementations are in {@code
 * ctl.chaos.drive.adapters}.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code chaos.drive.load}, the status of nodes, {@code
 * ctl.cluster.fault}, {@code ctl.os.clock} and {@code ctl.support}; no particular fault or system.
 */
package io.mq.ctl.chaos.drive.system;
