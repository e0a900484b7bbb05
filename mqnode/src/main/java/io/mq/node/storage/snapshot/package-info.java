/**
 * Job: the files of snapshots and of the log entries that they keep, and the scrubber that reads
 * them and the log in the background.
 *
 * <p>Import rule: {@code node.storage} and what it may use.
 */
package io.mq.node.storage.snapshot;
