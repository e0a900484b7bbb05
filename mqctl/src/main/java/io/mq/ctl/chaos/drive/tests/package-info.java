/**
 * Job: runs the user's own commands as the workload of a chaos run, reads their reports, and
 * records how {@code chaos.judge.tests} has judged them and which assertions they and the nodes
 * report.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, the wings below {@code chaos},
 * {@code chaos.events}, {@code chaos.store}, {@code chaos.drive.load}, {@code chaos.judge.tests},
 * and {@code TestText} for the text in the history; nothing of faults but an {@code Outage}.
 *
 * <p>{@link io.mq.ctl.chaos.drive.tests.TestRun} decides what runs when, and a {@link
 * io.mq.ctl.chaos.drive.tests.TestHost} where. The prefixes of a {@link
 * io.mq.ctl.chaos.drive.tests.Template} and the lines of an {@link
 * io.mq.ctl.chaos.drive.tests.AssertionFile} follow the public conventions of Antithesis.
 */
package io.mq.ctl.chaos.drive.tests;
