/**
 * Job: judges a run by its history and faults, and says which fault caused a violation.
 *
 * <p>Import rule: the JDK, {@code shared}, the other packages below {@code chaos} and what they
 * use; no particular system.
 */
package io.mq.ctl.chaos.verdict;
