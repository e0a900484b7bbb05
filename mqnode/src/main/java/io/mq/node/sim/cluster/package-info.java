/**
 * Job: one cluster with one history. It mirrors what each node writes, and checks Raft's invariants
 * after every step.
 *
 * <p>Import rule: {@code sim.machine} and what it may use.
 */
package io.mq.node.sim.cluster;
