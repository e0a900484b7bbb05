package io.mq.node.main;

import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;

/**
 * Divides a node's heap so that clients cannot exhaust it. A node that runs out of memory stops,
 * and could not load the same queues again.
 *
 * <p>The queues get 30 % of the free heap, the last tenth of it only for leases. They may need it
 * twice, because a snapshot that is being written or sent exists next to the live queues. The log
 * gets five times its growth between two snapshots, and whatever the queues and their snapshots
 * leave free, for the entries that arrive while a snapshot is written or sent to a slow follower.
 * With the requests in flight, this adds up to nine tenths of the free heap.
 *
 * @param queueBytes approximate limit of the queues without the part for leases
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

  /** Mostly that of the connection. */
  private static final long WAITING_REQUEST_BYTES = 10 << 10;

  /** A forwarded receive needs a second connection, a thread and their buffers. */
  private static final int WAITING_PER_FORWARDED = 30;

  private static final int WAITING_PARTS = 5;
  private static final double QUEUE_SHARE = 0.27;
  private static final int SNAPSHOT_PARTS = 24;
  private static final int LOG_SNAPSHOTS = 5;
  private static final int REQUEST_PARTS = 12;
  private static final long MAX_REQUEST_BYTES = 64 << 20;

  /** Returns the limit of the SQS receives that a follower forwards at once. */
  int forwardedReceives() {
    return waitingRequests / WAITING_PER_FORWARDED;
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
        (int) Math.min(Integer.MAX_VALUE, free / WAITING_PARTS / WAITING_REQUEST_BYTES),
        new NodeSnapshots(everyBytes, configured.everyEntries()));
  }
}
