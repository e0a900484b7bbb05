/**
 * Job: injects the faults of a schedule on time, and waits for the system to recover.
 *
 * <p>Import rule: the JDK, {@code shared}, the faults, schedule and load of {@code chaos}, the
 * status of nodes, {@code ctl.cluster.trigger}, {@code ctl.os.point} and {@code ctl.support}; no
 * particular system.
 */
package io.mq.ctl.chaos.nemesis;
