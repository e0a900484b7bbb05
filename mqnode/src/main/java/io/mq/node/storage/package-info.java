/**
 * Job: durable storage of a replica: its log, term and vote, in one directory. Detects what a crash
 * or a corrupt disk has left of them.
 *
 * <p>Import rule: the JDK, {@code io.mq.shared.id}, the version in {@code io.mq.shared.wire} and
 * the records of {@code io.mq.node.raft}; never HTTP, threads or clocks. Only {@code FileDisk}
 * touches real files; everything else goes through the ports {@code Disk} and {@code DiskFile}, so
 * that the simulator runs the same code.
 */
package io.mq.node.storage;
