/**
 * Job: what a crash test is asked to do: the command with its input, the folders, and the events.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the events and the model
 * of {@code ctl.crash}.
 */
package io.mq.ctl.crash.plan;
