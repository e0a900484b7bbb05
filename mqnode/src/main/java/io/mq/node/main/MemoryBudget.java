package io.mq.node.main;

import io.mq.node.replica.ReplicaSettings;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;

/**
 * Divides a node's heap so that clients cannot exhaust it. A node that runs out of memory stops,
 * and could not load the same queues again.
 *
 * <p>The limit of the queues is a fifth of the free heap. With what consumers may use beyond it,
 * and with the table of retriable puts, they take at most 29 %. A follower needs that twice,
 * because it loads a snapshot next to its queues; a leader uses the same room for the snapshot that
 * it writes and for waiting requests. The log gets five times its growth between two snapshots, and
 * whatever the others leave free, for the entries that arrive while a snapshot is written or sent
 * to a slow follower. With the requests in flight, this adds up to less than nine tenths of the
 * free heap if everything is at its worst at once, and to seven tenths with full queues and a full
 * log. The rest is for the garbage collector.
 *
 * @param queueBytes size at which the queues are full
 * @param logBytes limit of the log, in addition to what the queues and snapshots leave unused
 * @param uncommittedBytes limit of uncommitted entries, beyond which a leader responds BUSY
 * @param transferBytes limit of request and response bodies in transfer
 * @param waitingRequests limit of the requests that wait for messages
 * @param snapshots when to take snapshots: as configured, or more often
 */
record MemoryBudget(
    long queueBytes,
    long logBytes,
    long uncommittedBytes,
    int transferBytes,
    int waitingRequests,
    NodeSnapshots snapshots) {

  /** Used by the program itself, with its libraries, threads and connections. */
  private static final long PROGRAM_BYTES = 24 << 20;

  private static final int WAITING_PARTS = 5;
  private static final double QUEUE_SHARE = 0.2;
  private static final int SNAPSHOT_PARTS = 24;
  private static final int LOG_SNAPSHOTS = 5;
  private static final int REQUEST_PARTS = 12;
  private static final long MAX_REQUEST_BYTES = 64 << 20;

  /** Returns the size of the largest queues that a backup may bring. */
  long restoredBytes() {
    return queueBytes + uncommittedBytes;
  }

  /** Divides the heap of this process. */
  static MemoryBudget of(NodeConfig config) {
    return of(Runtime.getRuntime().maxMemory(), config.limits(), config.snapshots());
  }

  /** Divides a heap of the given size. */
  static MemoryBudget of(long heapBytes, NodeLimits limits, NodeSnapshots configured) {
    long free = Math.max(heapBytes / 2, heapBytes - PROGRAM_BYTES);
    long requests = Math.min(MAX_REQUEST_BYTES, free / REQUEST_PARTS);
    int everyBytes = (int) Math.min(configured.everyBytes(), free / SNAPSHOT_PARTS);
    return new MemoryBudget(
        (long) (free * QUEUE_SHARE),
        LOG_SNAPSHOTS * (free / SNAPSHOT_PARTS),
        requests,
        (int) Math.max(requests, 2L * limits.maxBodyBytes()),
        (int)
            Math.min(
                Integer.MAX_VALUE, free / WAITING_PARTS / ReplicaSettings.WAITING_REQUEST_BYTES),
        new NodeSnapshots(everyBytes, configured.everyEntries(), configured.segmentBytes()));
  }
}
