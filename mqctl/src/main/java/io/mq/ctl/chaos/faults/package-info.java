/**
 * Job: the catalog of faults. A fault is one {@link io.mq.ctl.chaos.faults.FaultKind} and one line
 * in {@link io.mq.ctl.chaos.faults.FaultCatalog}. It names what it needs, and a system supports it
 * if it offers all of that.
 *
 * <p>Import rule: the JDK, {@code shared}, the system and load of {@code chaos}, the status of
 * nodes, {@code ctl.cluster.fault}, {@code ctl.cluster.trigger}, {@code ctl.os.disk}, {@code
 * ctl.os.clock} and {@code ctl.support}; no particular system.
 */
package io.mq.ctl.chaos.faults;
