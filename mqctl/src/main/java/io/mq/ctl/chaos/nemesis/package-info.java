/**
 * Job: the kinds of faults and the {@code SystemUnderTest} that they act on. Chooses faults at
 * random, injects them on schedule, and waits for the system to recover.
 *
 * <p>Import rule: the JDK, {@code shared}, the schedule, load and workload of {@code chaos}, the
 * status of nodes, {@code ctl.fault}, {@code ctl.trigger}, {@code ctl.power} and {@code
 * ctl.support}; no particular system.
 */
package io.mq.ctl.chaos.nemesis;
