/**
 * Job: simulates whole clusters, with faults in the network, disks, clocks and processes, in one
 * thread and in simulated time. Raft's and the queue's invariants are checked after every step.
 *
 * <p>Import rule: the wings below {@code server}; no wall clocks and no threads, except in {@code
 * command}, which runs many seeds.
 *
 * <p>The nodes are the real ones, from the creation of their files to their queues. Only their
 * environment is simulated. The same seed and program give the same run, to the byte.
 *
 * <p>A run has these phases:
 *
 * <ol>
 *   <li>Clients work while faults are injected.
 *   <li>All faults are cleared, and the cluster must converge within a time limit.
 *   <li>The queues are drained. The history must be that of a FIFO queue that delivers each
 *       acknowledged message once, and expired leases must return their messages.
 *   <li>In runs with one-way cuts, the last leader can send but not receive, and must step down.
 *   <li>Commands without effect must not grow the log.
 *   <li>In runs with the operator, other clusters are founded and mistreated on servers.
 * </ol>
 */
package io.mq.node.sim;
