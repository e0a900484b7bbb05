/**
 * Job: the wing that runs one trial and judges it, in three steps. {@code drive} starts the system,
 * injects faults and records {@code events}, which {@code store} keeps in a folder. {@code judge}
 * turns those events into typed findings, and {@code words} turns the findings into text.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support} and the wings {@code checker},
 * {@code cluster} and {@code os}; never picocli, JLine or OkHttp.
 *
 * <h2>Plugging in</h2>
 *
 * <p><b>A system.</b> Implement {@link io.mq.ctl.chaos.drive.system.SystemUnderTest}, and choose it
 * in {@code ctl.chaos.drive.adapters.Systems}:
 *
 * <ol>
 *   <li>{@link io.mq.ctl.chaos.drive.system.SystemUnderTest#traits} says what it offers to faults.
 *   <li>{@link io.mq.ctl.chaos.drive.system.SystemUnderTest#status} tells which nodes are up and
 *       who leads.
 *   <li>{@link io.mq.ctl.chaos.drive.load.Connector#connect} connects a client, which performs one
 *       operation at a time and answers {@code OK}, {@code FAIL} (it certainly had no effect) or
 *       {@code UNKNOWN}.
 *   <li>{@code start}, {@code stop}, {@code pause}, {@code resume}, {@code inject} and {@code heal}
 *       carry out the faults. A system of processes extends {@code
 *       ctl.chaos.drive.adapters.base.ClusterSystem}, which has all of them.
 * </ol>
 *
 * <p><b>A fault.</b> See {@link io.mq.ctl.chaos.faults}.
 *
 * <p><b>A kind of evidence.</b> See {@link io.mq.ctl.chaos.events}.
 *
 * <p><b>A rule for verdicts.</b> See {@link io.mq.ctl.chaos.judge}.
 *
 * <p><b>A workload.</b> See {@link io.mq.ctl.checker.workload}.
 */
package io.mq.ctl.chaos;
