/**
 * Job: reads history files in any format, among them those of Jepsen, Maelstrom and elle-cli.
 *
 * <p>Import rule: {@code shared} and the workloads; nothing of the command line.
 *
 * <p>{@link io.mq.ctl.checker.jepsen.HistoryFile} recognizes the format. A reader of that format
 * yields maps, {@code Survey} pairs them, {@code Recognition} tells the workload from their shapes,
 * and {@code Translation} turns them into the events of our own histories.
 */
package io.mq.ctl.checker.jepsen;
