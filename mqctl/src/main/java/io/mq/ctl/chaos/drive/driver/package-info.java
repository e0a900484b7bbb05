/**
 * Job: the drivers. {@code WorkloadDriver} runs the built-in clients of a workload, and {@code
 * CommandDriver} the user's own commands.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support} and the other packages below {@code
 * chaos}; no particular system.
 */
package io.mq.ctl.chaos.drive.driver;
