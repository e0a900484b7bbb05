/**
 * Job: the wing that runs trials and judges them. This package injects faults into a system while
 * clients use it, and judges the recorded history.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli, JLine or
 * OkHttp. It knows neither clusters nor particular systems; {@code ctl.chaos.launch} does.
 *
 * <p>{@link io.mq.ctl.chaos.ChaosRun} carries out a {@link io.mq.ctl.chaos.trial.Trial}: {@link
 * io.mq.ctl.chaos.nemesis.Nemesis} injects its faults, a {@link io.mq.ctl.chaos.trial.Driver} keeps
 * the system busy, {@link io.mq.ctl.chaos.Monitor} observes the nodes, and {@link
 * io.mq.ctl.chaos.nemesis.Recovery} waits for the system to serve again. {@link
 * io.mq.ctl.chaos.RunResult} then judges what they have written to the folder of the run.
 *
 * <h2>Plugging in</h2>
 *
 * <p><b>A system.</b> Implement {@link io.mq.ctl.chaos.system.SystemUnderTest}, and choose it in
 * {@code ctl.chaos.systems.Systems}:
 *
 * <ol>
 *   <li>{@link io.mq.ctl.chaos.system.SystemUnderTest#traits} says what it offers to faults.
 *   <li>{@link io.mq.ctl.chaos.system.SystemUnderTest#status} tells which nodes are up and who
 *       leads.
 *   <li>{@link io.mq.ctl.chaos.load.Connector#connect} connects a client, which performs one
 *       operation at a time and answers {@code OK}, {@code FAIL} (it certainly had no effect) or
 *       {@code UNKNOWN}.
 *   <li>{@code start}, {@code stop}, {@code pause}, {@code resume}, {@code inject} and {@code heal}
 *       carry out the faults. A system of processes extends {@code
 *       ctl.chaos.systems.base.ClusterSystem}, which has all of them.
 * </ol>
 *
 * <p><b>A fault.</b> See {@link io.mq.ctl.chaos.faults}.
 *
 * <p><b>A kind of evidence.</b> See {@link io.mq.ctl.chaos.evidence}.
 *
 * <p><b>A rule for verdicts.</b> See {@link io.mq.ctl.chaos.verdict}.
 *
 * <p><b>A workload.</b> See {@link io.mq.ctl.chaos.workload}.
 */
package io.mq.ctl.chaos;
