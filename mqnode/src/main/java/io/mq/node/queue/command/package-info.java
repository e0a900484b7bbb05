/**
 * Job: the vocabulary of the queues: commands, queries, results and settings, and how they are
 * written into log entries.
 *
 * <p>Import rule: that of {@code node.queue}, and nothing of that package.
 */
package io.mq.node.queue.command;
