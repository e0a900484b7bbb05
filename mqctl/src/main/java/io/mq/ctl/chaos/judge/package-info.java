/**
 * Job: judges a run, as a pure function from its events to typed findings.
 *
 * <p>Each {@link io.mq.ctl.chaos.judge.Rule} looks at the {@code Facts} by itself, and may object
 * with a {@code Failure} of the system or a {@code Doubt} about the run. The worst objection wins,
 * and a run to which no rule objects is OK. Nothing here guesses which fault has caused a failure:
 * its {@code Occasion} lists the earlier faults, and its {@code Story} has the events around it.
 *
 * <p>Import rule: {@code shared}, {@code ctl.support}, the wing {@code checker}, the events and the
 * faults of {@code chaos}, and the records that they hold. Never files, clocks or threads, and
 * never {@code chaos.drive}, {@code chaos.store} or {@code chaos.words}.
 */
package io.mq.ctl.chaos.judge;
