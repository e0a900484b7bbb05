/**
 * Job: the evidence of a run, which is all that a verdict may know besides the history and the
 * events of the nodes. It has one form, the {@link io.mq.ctl.chaos.events.Observation}, one clock,
 * that of the history, and one file, {@code evidence.jsonl}.
 *
 * <p>A new kind of evidence is a record that implements {@code Observation}. Code that takes part
 * in the run adds it to the {@code EvidenceLog} of {@code chaos.store}; what has to be fetched from
 * the system needs a method in {@code Witnesses} of {@code chaos.drive.watch}. Evidence states
 * facts, and leaves judging to {@code chaos.judge}.
 *
 * <p>Import rule: values of the JDK, {@code shared}, {@code ctl.support}, {@code ctl.os}, {@code
 * ClusterEvent} and {@code chaos.faults}. No files, clocks or threads, and no other package of
 * {@code chaos}.
 */
package io.mq.ctl.chaos.events;
