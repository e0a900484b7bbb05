package io.mq.node.replica;

import io.mq.node.queue.MemoryUse;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;

/**
 * How much memory each kind of command may take. The queues are <em>full</em> at their limit, but
 * consumers need memory to empty them: a session, a lease, an answer. So these may go beyond the
 * limit, and each also has a small share that no other kind of state can take. Together they come
 * to at most 1.25 times the limit.
 *
 * @param limitBytes see {@link ReplicaSettings#maxQueueBytes}
 */
record QueueLimits(long limitBytes) {

  /** The last put may end this far above the limit. */
  private static final double CONTENT_CEILING = 1.05;

  private static final double CONSUMER_CEILING = 1.15;
  private static final double LEASE_SHARE = 0.04;
  private static final double ANSWER_SHARE = 0.04;
  private static final double SESSION_SHARE = 0.02;

  /** Deduplication ids cannot be taken out, so they must leave room for messages. */
  private static final double IDS = 0.9;

  /** A topic may hold this many times what is left for ids, so the largest are refused first. */
  private static final int ID_PARTS = 4;

  /** The table of retriable puts, in addition to all the rest. */
  private static final double RETRIABLE_PUTS = 0.2;

  /** Returns how much a command may add, together with all that are admitted but not applied. */
  long room(Command command, QueueState queues) {
    long used = queues.memoryBytes();
    return switch (command.bare()) {
      case Command.Put _, Command.CreateTopic _, Command.ChangeSettings _ ->
          used < limitBytes ? part(CONTENT_CEILING) - used : 0;
      case Command.Lease _, Command.Extend _ ->
          Math.max(consumerCeiling() - used, part(LEASE_SHARE) - queues.memoryUse().leases());
      case Command.OpenSession _ ->
          Math.max(consumerCeiling() - used, part(SESSION_SHARE) - queues.memoryUse().sessions());
      case Command _ -> consumerCeiling() - used;
    };
  }

  /** Returns the most that a put may add to empty queues. */
  long maxPutBytes() {
    return part(CONTENT_CEILING);
  }

  long consumerCeiling() {
    return part(CONSUMER_CEILING);
  }

  /** Returns true if every topic that a put adds deduplication ids to may have more of them. */
  boolean hasRoomForIds(Command.Put put, QueueState queues) {
    long all = queues.memoryUse().ids();
    long maxHeld = ID_PARTS * Math.max(0, part(IDS) - all);
    return all <= maxHeld || queues.heldIdBytes(put) <= maxHeld;
  }

  /**
   * Returns the limit on remembered answers that keeps the queues below the ceiling.
   *
   * @param configuredBytes see {@link ReplicaSettings#maxAnswerBytes}
   */
  long maxAnswerBytes(long configuredBytes, QueueState queues) {
    MemoryUse use = queues.memoryUse();
    long room =
        Math.max(consumerCeiling() - queues.memoryBytes(), part(ANSWER_SHARE) - use.answers());
    return Math.min(configuredBytes, use.limitedAnswers() + room);
  }

  long maxRetriablePutBytes() {
    return part(RETRIABLE_PUTS);
  }

  private long part(double fraction) {
    return (long) (fraction * limitBytes);
  }
}
