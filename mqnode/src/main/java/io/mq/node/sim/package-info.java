/**
 * Job: simulates whole clusters, with faults in the network, disks, clocks and processes, in one
 * thread and in simulated time. Raft's and the queue's invariants are checked after every step.
 *
 * <p>Import rule: everything except HTTP ({@code api}, {@code peer}, {@code admin}, Javalin,
 * OkHttp), {@code main}, wall clocks and threads. The package {@code command} below runs many
 * seeds.
 *
 * <p>The replicas are the real ones: {@code Replica}, {@code RaftCore}, {@code QueueState}, {@code
 * SegmentedLog} and the codecs. Only their environment is simulated: {@link
 * io.mq.node.sim.SimDisk}, {@link io.mq.node.sim.SimLinks} and {@link io.mq.node.sim.Scheduler}.
 * The same seed and program give the same run, to the byte.
 *
 * <p>Its parts refer back to {@link io.mq.node.sim.Simulation}, so they share one package:
 *
 * <ul>
 *   <li>The environment: {@code Scheduler}, {@code SimNode}, {@code SimProcess} and the simulated
 *       disk, links and threads.
 *   <li>Faults: {@code Profile}, {@code FaultInjector}, {@code DiskDamage}, {@code SimOperator} and
 *       the interventions of users.
 *   <li>Load: the {@code *Client} classes, the {@code *Work} that they do, and {@code
 *       SharedRequests}.
 *   <li>Checks: the {@code *Invariants} after each step, and the {@code *Checker} classes at the
 *       end.
 *   <li>The careless operator: {@code OperatorRun} with its servers, clients and checks, which
 *       share only the scheduler, the disks and the trace with the rest.
 *   <li>Explanation: {@code Recorder}, {@code Narrator} and {@code Shrinker}.
 * </ul>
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
