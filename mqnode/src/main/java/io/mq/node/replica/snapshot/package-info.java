/**
 * Job: takes, sends, receives and repairs snapshots and the entries that they keep, and recovers a
 * data directory when a node starts.
 *
 * <p>Import rule: {@code node.raft}, {@code node.queue}, {@code replica.codec}, {@code
 * replica.link}, {@code node.storage}, {@code shared}; no threads, clocks or HTTP, so that the
 * simulator runs it.
 */
package io.mq.node.replica.snapshot;
