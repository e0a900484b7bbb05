package io.mq.node.replica;

import io.mq.node.raft.RaftSettings;

/**
 * Version and limits of a replica. All sizes are approximate heap sizes.
 *
 * @param raft timing and limits of the protocol
 * @param maxPendingRequests requests waiting for an answer; further ones fail with BUSY
 * @param maxHeldRequests requests held while no leader is known; further ones fail with NO_LEADER
 * @param maxWaitingRequests requests waiting for a message; further ones fail with BUSY
 * @param maxQueueBytes size of the queues; at this limit, new messages fail with QUEUES_FULL. See
 *     {@link QueueLimits} for what may go beyond it
 * @param maxAnswerBytes size of the answers stored for sessions; sessions that exceed their share
 *     fail with SESSIONS_FULL
 * @param maxLogBytes size of the log. It may also use memory that the queues and their snapshots
 *     leave free. At this limit, a leader stops keeping the log for its slowest follower. If this
 *     is not enough, a leader answers BUSY and a follower acknowledges nothing until a snapshot
 *     allows compaction
 * @param snapshots when to take snapshots
 * @param build what the version of this node supports
 */
public record ReplicaSettings(
    RaftSettings raft,
    int maxPendingRequests,
    int maxHeldRequests,
    int maxWaitingRequests,
    long maxQueueBytes,
    long maxAnswerBytes,
    long maxLogBytes,
    SnapshotSettings snapshots,
    Build build) {

  /**
   * When to take a snapshot and compact the log: as soon as one of the limits is reached.
   *
   * @param everyBytes size of the entries applied since the last snapshot
   * @param everyEntries number of entries applied since the last snapshot
   */
  public record SnapshotSettings(long everyBytes, long everyEntries) {

    /** Every 32 MiB or 250,000 entries. */
    public static final SnapshotSettings DEFAULT = new SnapshotSettings(32L << 20, 250_000);

    /** Never takes snapshots, so that the log grows without limit. */
    public static final SnapshotSettings NEVER =
        new SnapshotSettings(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Heap size of a request that waits for messages, mostly that of its connection. */
  public static final long WAITING_REQUEST_BYTES = 10 << 10;

  /** No limit, and small enough to be added to others. */
  private static final long UNLIMITED = Long.MAX_VALUE / 8;

  private static final int MAX_WAITING_REQUESTS = 50_000;

  /** Stored answers get this fraction of the queue memory, which leaves enough for new messages. */
  private static final int ANSWER_PARTS = 3;

  /** 8192 pending and 256 held requests, unlimited queues. */
  public static final ReplicaSettings DEFAULT = of(RaftSettings.DEFAULT);

  /** Creates settings without size limits or snapshots. */
  public ReplicaSettings(RaftSettings raft, int maxPendingRequests, int maxHeldRequests) {
    this(
        raft,
        maxPendingRequests,
        maxHeldRequests,
        MAX_WAITING_REQUESTS,
        UNLIMITED,
        UNLIMITED,
        UNLIMITED,
        SnapshotSettings.NEVER,
        Build.CURRENT);
  }

  /** Returns the default limits with other protocol settings. */
  public static ReplicaSettings of(RaftSettings raft) {
    return new ReplicaSettings(raft, 8192, 256).with(SnapshotSettings.DEFAULT);
  }

  /** Returns a copy with other snapshot settings. */
  public ReplicaSettings with(SnapshotSettings other) {
    return with(maxQueueBytes, maxAnswerBytes, maxLogBytes, other);
  }

  /** Returns a copy with another size limit for the queues, including stored answers. */
  public ReplicaSettings withQueuesUpTo(long bytes) {
    return with(bytes, bytes / ANSWER_PARTS, maxLogBytes, snapshots);
  }

  /** Returns a copy with another size limit for stored answers. */
  public ReplicaSettings withAnswersUpTo(long bytes) {
    return with(maxQueueBytes, bytes, maxLogBytes, snapshots);
  }

  /** Returns a copy with another size limit for the log. */
  public ReplicaSettings withLogUpTo(long bytes) {
    return with(maxQueueBytes, maxAnswerBytes, bytes, snapshots);
  }

  /** Returns a copy with another limit on waiting requests. */
  public ReplicaSettings withWaitingUpTo(int requests) {
    return new ReplicaSettings(
        raft,
        maxPendingRequests,
        maxHeldRequests,
        requests,
        maxQueueBytes,
        maxAnswerBytes,
        maxLogBytes,
        snapshots,
        build);
  }

  /** Returns a copy for a node of another version. */
  public ReplicaSettings with(Build other) {
    return new ReplicaSettings(
        raft,
        maxPendingRequests,
        maxHeldRequests,
        maxWaitingRequests,
        maxQueueBytes,
        maxAnswerBytes,
        maxLogBytes,
        snapshots,
        other);
  }

  private ReplicaSettings with(
      long queueBytes, long answerBytes, long logBytes, SnapshotSettings other) {
    return new ReplicaSettings(
        raft,
        maxPendingRequests,
        maxHeldRequests,
        maxWaitingRequests,
        queueBytes,
        answerBytes,
        logBytes,
        other,
        build);
  }

  /**
   * Returns how many more failed messages may wait for a retry, each on a lease. They leave a third
   * of the queues' memory free, so that other topics still take puts.
   */
  public static long retryRoom(long maxQueueBytes, long queueBytes) {
    long largestLeaseBytes = 800; // In a topic with dead letters.
    return Math.max(0, maxQueueBytes / 3 * 2 - queueBytes) / largestLeaseBytes;
  }
}
