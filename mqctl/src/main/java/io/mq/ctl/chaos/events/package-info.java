/**
 * Job: the evidence of a run, which is all that a verdict may know besides the history and the
 * events of the nodes. It has one form, the {@link io.mq.ctl.chaos.events.Observation}, one clock,
 * that of the history, and one file, {@code evidence.jsonl}.
 *
 * <p>A new kind of evidence is a record that implements {@code Observation}. Code that takes part
 * in the run adds it to the {@code EvidenceLog}; what has to be fetched from the system needs a
 * {@link io.mq.ctl.chaos.events.Witness}. Evidence states facts, and leaves judging to {@code
 * chaos.judge}.
 *
 * <p>Import rule: the JDK, {@code shared}, the system, faults, files and clock of {@code chaos},
 * and what they use.
 */
package io.mq.ctl.chaos.events;
