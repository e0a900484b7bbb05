/**
 * Job: says how a run of a user's test command has ended, as described in {@code
 * docs/testing/tests.md}. {@link io.mq.ctl.chaos.judge.tests.CommandJudge} compares each run with
 * the {@code Baseline} of its command, and {@code FailureSigns} says what its traffic shows about
 * each failed case. Where only asking again can tell, the judge returns the requests to repeat, and
 * {@code chaos.drive.tests} sends them.
 *
 * <p>Import rule: values of the JDK, {@code shared}, {@code ctl.support}, {@code ctl.os}, {@code
 * checker.workload} and {@code chaos.events}. No files, clocks or threads.
 */
package io.mq.ctl.chaos.judge.tests;
