/**
 * Job: runs a test. {@code CrashRun} records the command, and an {@code Examination} takes over.
 * Its {@code Search} checks the states of the model, and fails the command's calls. It runs what
 * the judge asks for, and the {@code Verifier} repeats each finding.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the rest of {@code
 * ctl.crash} except {@code words}.
 */
package io.mq.ctl.crash.drive;
