/**
 * Job: looks at the system, and records what it sees as {@code chaos.events}. A watch follows the
 * nodes during a run, and {@link io.mq.ctl.chaos.drive.watch.Witnesses} asks them once at its end.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below {@code chaos}, its events and store, and
 * the system and clock of {@code chaos.drive}.
 */
package io.mq.ctl.chaos.drive.watch;
