/**
 * Job: what was seen of one run of a user's test command: its exit code, its output, the cases of
 * its report, its connections, and the faults that it met.
 *
 * <p>Import rule: that of {@code chaos.events}.
 */
package io.mq.ctl.chaos.events.tests;
