package io.mq.node.replica;

import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Decides when to take a snapshot, and up to which index the log can be compacted. */
final class LogCompaction {

  private static final int MAX_OPERATORS = 64;

  /** Delay before retrying a snapshot that did not fit on the disk. */
  private static final int RETRY_TICKS = 1_000;

  /** Delay before retrying a snapshot for which the replica must catch up. */
  private static final int POSTPONED_TICKS = 100;

  /** Minimum time between snapshots that are taken only to free disk space. */
  private static final int FREE_DISK_TICKS = 200;

  /**
   * The log is kept for a follower that has replied within this time. Over a slow link, replies
   * take longer than an election timeout.
   */
  private static final int MAX_SILENT_TICKS = 1_000;

  /** A snapshot is due when this part of the messages on disk has left the queues. */
  private static final int REMOVED_PARTS = 8;

  /** Time after a snapshot at which the next one is due for a smaller part than that. */
  private static final int REMOVED_TICKS = 1_000;

  /** Minimum time between snapshots that are taken only to rewrite sparse files. */
  private static final int REWRITE_TICKS = 100;

  /** A snapshot up to {@code index} that is being sent to a follower, or has just arrived there. */
  private record Sent(LogIndex index, boolean isComplete) {}

  private final SnapshotSettings settings;
  private final SortedMap<NodeId, Sent> sending = new TreeMap<>();
  private final List<Consumer<AdminOutcome<LogIndex>>> operators = new ArrayList<>();

  /** Last index in the newest snapshot. */
  private LogIndex newest;

  /** Approximate disk space that the newest snapshot and its log entries need. */
  private long newestDiskBytes;

  /** Disk space of the messages that the newest snapshot keeps. */
  private long newestKeptBytes;

  private long takingDiskBytes;
  private long takingKeptBytes;
  private long takingQueueBytes;

  /** Size of the entries applied since the newest snapshot. */
  private long bytes;

  /** The part of {@link #bytes} that the snapshot being taken covers. */
  private long takingBytes;

  private boolean taking;
  private boolean wanted;

  /** Whether the newest snapshot has left sparse files for the next one to rewrite. */
  private boolean isSparse;

  private long rewriteNotBeforeTick;
  private long removedNotBeforeTick;
  private long notBeforeTick;
  private long freeDiskNotBeforeTick;

  /**
   * Creates the state for a replica that has just started.
   *
   * @param start last index in the newest snapshot
   * @param diskBytes disk space that this snapshot needs
   */
  LogCompaction(SnapshotSettings settings, LogIndex start, long diskBytes) {
    this.settings = settings;
    this.newest = start;
    this.newestDiskBytes = diskBytes;
  }

  void applied(Entry entry) {
    bytes += entry.sizeBytes();
  }

  /**
   * Returns true if a snapshot should be taken now.
   *
   * @param isFull whether the log has reached its size limit
   * @param diskBytes disk space that the snapshot would need
   */
  boolean isDue(LogIndex appliedIndex, long tick, boolean isFull, long diskBytes) {
    long removedBytes = newestDiskBytes + bytes - diskBytes;
    return !taking
        && tick >= notBeforeTick
        && (wanted
            || (isSparse && tick >= rewriteNotBeforeTick)
            || removedBytes >= Math.max(settings.everyBytes(), diskBytes / REMOVED_PARTS)
            || (isFull && appliedIndex.isAfter(newest))
            || bytes >= settings.everyBytes()
            || appliedIndex.value() - newest.value() >= settings.everyEntries());
  }

  /**
   * Returns true if enough messages have left the queues, and the last snapshot is not recent. In a
   * large backlog, too few of them may ever leave for {@link #isDue}.
   *
   * @param keptBytes disk space of the messages that the snapshot would keep
   */
  boolean wouldDropMessages(long tick, long keptBytes) {
    return !taking
        && tick >= Math.max(notBeforeTick, removedNotBeforeTick)
        && newestKeptBytes - keptBytes >= settings.everyBytes();
  }

  /**
   * Notes the size of kept files that no snapshot of this replica has examined. If they are sparse,
   * a snapshot is due.
   *
   * @param keptBytes disk space of the messages that are needed now
   */
  void found(long fileBytes, long keptBytes) {
    newestKeptBytes = keptBytes;
    isSparse |= KeptFile.isSparse(keptBytes, fileBytes);
  }

  boolean isTaking() {
    return taking;
  }

  /**
   * Returns true if a snapshot taken now would free at least half of the space that the log and the
   * newest snapshot occupy. Needed on a nearly full disk: it rejects puts, so the log hardly grows
   * and {@link #isDue} may never return true.
   *
   * @param logBytes size of the log files that a snapshot could free
   * @param diskBytes disk space that the snapshot would need
   */
  boolean wouldFreeDisk(LogIndex appliedIndex, long tick, long logBytes, long diskBytes) {
    return !taking
        && tick >= Math.max(notBeforeTick, freeDiskNotBeforeTick)
        && appliedIndex.isAfter(newest)
        && 2 * diskBytes <= logBytes + newestDiskBytes;
  }

  /**
   * Returns how much memory the snapshot being written may hold in addition to the queues, if these
   * have changed completely since it was begun.
   */
  long writingBytes() {
    return taking ? takingQueueBytes : 0;
  }

  /** Requests a snapshot for an operator. Calls {@code operator} exactly once. */
  void want(LogIndex appliedIndex, Consumer<AdminOutcome<LogIndex>> operator) {
    if (appliedIndex.equals(newest)) {
      operator.accept(new AdminOutcome.Done<>(appliedIndex));
    } else if (operators.size() >= MAX_OPERATORS) {
      operator.accept(
          AdminOutcome.failed(
              ErrorCode.BUSY, MAX_OPERATORS + " snapshot requests are waiting already; try again"));
    } else {
      operators.add(operator);
      want();
    }
  }

  boolean isAwaited() {
    return !operators.isEmpty();
  }

  private void answerOperators(AdminOutcome<LogIndex> outcome) {
    List<Consumer<AdminOutcome<LogIndex>>> waiting = List.copyOf(operators);
    operators.clear();
    waiting.forEach(operator -> operator.accept(outcome));
  }

  void close() {
    answerOperators(AdminOutcome.failed(ErrorCode.STOPPING, "this node is stopping"));
  }

  /** Makes a snapshot due immediately. */
  void want() {
    wanted = true;
    notBeforeTick = 0;
  }

  /** Returns the last index in the newest snapshot. */
  LogIndex newest() {
    return newest;
  }

  void begun(long tick, long queueBytes, long diskBytes, long keptBytes) {
    taking = true;
    takingBytes = bytes;
    takingQueueBytes = queueBytes;
    takingDiskBytes = diskBytes;
    takingKeptBytes = keptBytes;
    freeDiskNotBeforeTick = tick + FREE_DISK_TICKS;
  }

  void failed(long tick) {
    taking = false;
    notBeforeTick = tick + RETRY_TICKS;
    answerOperators(
        AdminOutcome.failed(ErrorCode.DISK_FULL, "the disk has no room for a snapshot"));
  }

  /** Notes that the snapshot was not taken, but another one can be in a second. */
  void postponed(long tick) {
    taking = false;
    notBeforeTick = tick + POSTPONED_TICKS;
  }

  /**
   * Returns false if the finished snapshot is not newer than the last one.
   *
   * @param leavesSparse whether it has left sparse files for the next one to rewrite
   */
  boolean finished(LogIndex index, boolean leavesSparse, long tick) {
    taking = false;
    wanted = false;
    isSparse = leavesSparse;
    rewriteNotBeforeTick = tick + REWRITE_TICKS;
    removedNotBeforeTick = tick + REMOVED_TICKS;
    newestKeptBytes = takingKeptBytes;
    answerOperators(new AdminOutcome.Done<>(index));
    if (!index.isAfter(newest)) {
      return false;
    }
    bytes -= takingBytes;
    newest = index;
    newestDiskBytes = takingDiskBytes;
    return true;
  }

  /** Records a snapshot received from the leader. */
  void installed(LogIndex index, long diskBytes) {
    newest = index;
    newestDiskBytes = diskBytes;
    bytes = 0;
    takingBytes = 0;
  }

  void sendingBegun(NodeId to, LogIndex index) {
    sending.put(to, new Sent(index, false));
  }

  void sendingEnded(NodeId to, boolean isComplete) {
    sending.computeIfPresent(to, (_, sent) -> isComplete ? new Sent(sent.index(), true) : null);
  }

  void sendingStopped() {
    sending.clear();
  }

  /**
   * Returns the index up to which the log can be compacted now. Keeps the entries that followers in
   * contact need, and those that followers will need after the snapshot being sent to them.
   *
   * @param start last index that is already compacted
   * @param isFull whether the log has reached its size limit. If so, the log is not kept for a
   *     follower that needs all of it; this follower will receive a snapshot
   */
  LogIndex upTo(List<FollowerStatus> followers, LogIndex start, boolean isFull) {
    LogIndex upTo = newest;
    for (FollowerStatus follower : followers) {
      LogIndex needed = follower.matchIndex();
      Sent sent = sending.get(follower.node());
      if (sent != null && sent.index().isAfter(needed)) {
        needed = sent.index();
      } else {
        sending.remove(follower.node());
      }
      boolean counts =
          follower.silentTicks() <= MAX_SILENT_TICKS || (sent != null && !sent.isComplete());
      if (counts && (isFull ? needed.isAfter(start) : !needed.isBefore(start))) {
        upTo = LogIndex.min(upTo, needed);
      }
    }
    return upTo;
  }
}
