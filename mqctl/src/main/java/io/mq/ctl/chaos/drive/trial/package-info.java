/**
 * Job: the {@link io.mq.ctl.chaos.drive.trial.Trial}, a value that says all about one run, and the
 * {@link io.mq.ctl.chaos.drive.trial.Driver} that puts the system to work. Commands such as {@code
 * chaos run}, {@code shrink} and {@code grade} are loops that make trials. {@code
 * ctl.chaos.drive.launch.Choices} fills in the defaults of the first, and the methods of a trial
 * derive further ones.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster.config} and the other packages below
 * {@code chaos}; no particular driver or system.
 */
package io.mq.ctl.chaos.drive.trial;
