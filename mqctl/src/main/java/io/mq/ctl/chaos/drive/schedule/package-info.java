/**
 * Job: which faults a run injects and when: as data, as a file, drawn from a seed, and shrunk to
 * those that matter.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code chaos.faults}, {@code ctl.cluster.config}, {@code
 * ctl.cluster.trigger} and {@code ctl.support}; no particular system.
 */
package io.mq.ctl.chaos.drive.schedule;
