/**
 * Job: tests every crash of one command. {@code CrashRun} records the command, and a {@code Judge}
 * takes over. Its {@code Search} checks the states of the model, and fails the command's calls.
 * {@code Grouping} and {@code Verifier} turn what was rejected into findings.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the rest of {@code
 * ctl.crash}.
 */
package io.mq.ctl.crash.drive;
