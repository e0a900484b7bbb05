/**
 * Job: what the clients of a chaos run do, and what must hold for their history.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code checker.txn} and {@code ctl.support}; nothing of
 * the engine that runs the clients.
 *
 * <p>A {@link io.mq.ctl.checker.workload.Workload} is one file with four parts: its {@link
 * io.mq.ctl.checker.workload.Call}s, which define the messages and the words for each operation; a
 * {@link io.mq.ctl.checker.workload.Generator}, which performs them; a checker; and the kinds of
 * violations that it reports. One line in {@link io.mq.ctl.checker.workload.Workloads} registers
 * it. {@code UniqueIdWorkload} is the shortest example.
 */
package io.mq.ctl.checker.workload;
