/**
 * Job: runs the user's own commands as the workload of a chaos run, and records how they end and
 * which assertions they and the nodes report.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code chaos.drive.load}, {@code checker.workload},
 * {@code ctl.cluster.config}, {@code ctl.support}, {@code ctl.cluster.host}, {@code
 * ctl.os.process}, {@code ctl.cluster.state}, the contacts of {@code ctl.os.sidecar}, the names of
 * {@code ctl.os.point}, and of {@code chaos.events} the records in which failures are reported;
 * nothing of faults but an {@code Outage}.
 *
 * <p>{@link io.mq.ctl.chaos.drive.tests.TestRun} decides what runs when, and a {@link
 * io.mq.ctl.chaos.drive.tests.TestHost} where. The prefixes of a {@link
 * io.mq.ctl.chaos.drive.tests.Template} and the lines of an {@link
 * io.mq.ctl.chaos.drive.tests.AssertionFile} follow the public conventions of Antithesis. A failed
 * command is split into the cases of its {@code Reports}, and {@code FailureSigns} says what the
 * command's {@link io.mq.ctl.chaos.drive.tests.Traffic} shows about each of them, as described in
 * {@code docs/reference/verdicts.md}.
 */
package io.mq.ctl.chaos.drive.tests;
