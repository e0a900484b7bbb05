/**
 * Job: takes, sends, receives and repairs snapshots and the entries that they keep, and recovers a
 * data directory when a node starts.
 *
 * <p>A node that finds its log or snapshot damaged at its start may have forgotten something that
 * Raft relies on, so it starts under repair. A running node still has both in memory, and writes
 * them again. Kept entries are committed, so any peer's copy is as good as the original.
 *
 * <p>Import rule: {@code node.raft}, {@code node.queue}, {@code replica.codec}, {@code
 * replica.link}, {@code node.storage}, {@code shared}; no threads, clocks or HTTP, so that the
 * simulator runs it.
 */
package io.mq.node.replica.snapshot;
