/**
 * Job: which faults a run injects and when: as data, as a file, and shrunk to those that matter.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.config}, {@code ctl.trigger} and {@code
 * ctl.support}; no system and no fault.
 */
package io.mq.ctl.chaos.schedule;
