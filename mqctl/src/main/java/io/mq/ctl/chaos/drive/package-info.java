/**
 * Job: the first of the three steps of a run. It starts the nodes, runs the clients, injects the
 * faults, and records what it sees as {@code chaos.events}. {@code launch} starts the system, and
 * {@code run} carries out one trial on it.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below {@code chaos}, and the other packages of
 * {@code chaos}.
 */
package io.mq.ctl.chaos.drive;
