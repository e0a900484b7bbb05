package io.mq.node.runtime;

import io.mq.node.queue.Command;
import io.mq.node.queue.QueueState;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;

/**
 * Rejects commands when disk space or memory runs low. The leader checks this before it proposes a
 * command: once committed, every replica must apply it.
 */
final class AdmissionControl {

  /** Full queues have room again below this fraction of their limit, to avoid frequent events. */
  private static final double HAS_ROOM_FRACTION = 0.9;

  /** Leases may exceed the limit of the queues by this part, so that consumers can empty them. */
  private static final int LEASE_PARTS = 10;

  /** Minimum time between removals of expired messages. */
  private static final int REMOVAL_TICKS = 100;

  private final ReplicaEnvironment environment;
  private final long maxQueueBytes;
  private final long maxLeaseBytes;
  private final long maxLogBytes;
  private final long maxAnswerBytes;
  private boolean announcedDisk = true;
  private boolean announcedFull;
  private long removalTick;

  AdmissionControl(ReplicaEnvironment environment, ReplicaSettings settings) {
    this.environment = environment;
    this.maxQueueBytes = settings.maxQueueBytes();
    this.maxLeaseBytes = maxQueueBytes + maxQueueBytes / LEASE_PARTS;
    this.maxLogBytes = settings.maxLogBytes();
    this.maxAnswerBytes = settings.maxAnswerBytes();
  }

  /** Returns why a command must be rejected now; empty if it can be proposed. */
  Optional<ErrorCode> check(
      Command command, QueueState queues, boolean isLogFull, AnswerMemory memory) {
    if (isLogFull) {
      return Optional.of(ErrorCode.BUSY);
    }
    boolean isNew = !queues.isRepeat(command);
    if (isNew && command.addsContent()) {
      return refusal(queues.memoryBytes(), false);
    }
    if (isNew && isLease(command) && queues.memoryBytes() >= maxLeaseBytes) {
      return Optional.of(ErrorCode.QUEUES_FULL);
    }
    long answerBytes = queues.maxDeliveredBytes(command);
    return answerBytes == 0 || memory.reserve(answerBytes)
        ? Optional.empty()
        : Optional.of(ErrorCode.BUSY);
  }

  private static boolean isLease(Command command) {
    return (command instanceof Command.InSession in ? in.command() : command)
        instanceof Command.Lease;
  }

  /** Returns why new messages are rejected now; empty if they are accepted. */
  Optional<ErrorCode> refusal(long queueBytes, boolean isLogFull) {
    if (isLogFull) {
      return Optional.of(ErrorCode.BUSY);
    }
    if (!environment.hasRoom()) {
      return Optional.of(ErrorCode.DISK_FULL);
    }
    return queueBytes < maxQueueBytes ? Optional.empty() : Optional.of(ErrorCode.QUEUES_FULL);
  }

  /**
   * Returns whether the log uses all memory that the queues and snapshots leave free.
   *
   * @param snapshotBytes memory that a snapshot needs in addition to the queues, or may soon need
   */
  boolean isLogFull(long logBytes, long queueBytes, long snapshotBytes) {
    return logBytes >= maxLogBytes + Math.max(0, 2 * maxQueueBytes - queueBytes - snapshotBytes);
  }

  /** Returns a command with the limit on remembered answers, which all replicas must share. */
  Command bounded(Command command) {
    return command instanceof Command.InSession in
        ? in.withMaxAnswerBytes(maxAnswerBytes)
        : command;
  }

  /**
   * Returns the command that removes expired messages from topics that no other command touches.
   */
  Optional<Command> dueRemoval(QueueState queues, long tick, long logTimeMillis) {
    Command removal = new Command.RemoveExpired();
    if (tick < removalTick) {
      return Optional.empty();
    }
    removalTick = tick + REMOVAL_TICKS;
    return queues.preview(removal, logTimeMillis).isEmpty()
        ? Optional.of(removal)
        : Optional.empty();
  }

  /** Reports changes of disk space and queue memory. */
  void tick(QueueState queues) {
    if (environment.hasRoom() != announcedDisk) {
      announcedDisk = environment.hasRoom();
      environment.observe(new ReplicaEvent.DiskSpaceChanged(announcedDisk));
    }
    long bytes = queues.memoryBytes();
    boolean changed =
        announcedFull ? bytes < HAS_ROOM_FRACTION * maxQueueBytes : bytes >= maxQueueBytes;
    if (changed) {
      announcedFull = !announcedFull;
      environment.observe(new ReplicaEvent.QueueMemoryChanged(announcedFull, bytes));
    }
  }
}
