/**
 * Job: carries out one trial, and records it in a folder.
 *
 * <p>Import rule: the JDK, {@code shared}, the other packages of {@code chaos} and what they use.
 * It knows neither clusters nor particular systems; {@code chaos.drive.launch} does.
 *
 * <p>{@link io.mq.ctl.chaos.drive.run.ChaosRun} carries out a {@link
 * io.mq.ctl.chaos.drive.trial.Trial}: {@link io.mq.ctl.chaos.drive.nemesis.Nemesis} injects its
 * faults, a {@link io.mq.ctl.chaos.drive.trial.Driver} keeps the system busy, {@link
 * io.mq.ctl.chaos.drive.run.Monitor} observes the nodes, and {@link
 * io.mq.ctl.chaos.drive.nemesis.Recovery} waits for the system to serve again. {@link
 * io.mq.ctl.chaos.drive.run.RunResult} then judges what they have written to the folder of the run.
 */
package io.mq.ctl.chaos.drive.run;
