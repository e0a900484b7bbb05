package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Input;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A replica's side of snapshots: it asks the snapshot worker to take and send them, reacts to the
 * results, and compacts the log behind them. {@link LogCompaction} decides when.
 */
final class Snapshots {

  private final RaftCore core;
  private final ReplicaEnvironment environment;
  private final LogCompaction compaction;
  private final DiskHealth disk;
  private final Consumer<Input> step;
  private final BooleanSupplier isLogFull;

  /** Present only while the core decides whether to install it. */
  private Optional<SnapshotEvent.Received> offered = Optional.empty();

  /** The format in which the kept files were last examined; 0 if they have come from elsewhere. */
  private int examinedFormat;

  /** {@code step} steps the core and carries out its output. */
  Snapshots(
      RaftCore core,
      ReplicaEnvironment environment,
      LogCompaction compaction,
      DiskHealth disk,
      Consumer<Input> step,
      BooleanSupplier isLogFull) {
    this.core = core;
    this.environment = environment;
    this.compaction = compaction;
    this.disk = disk;
    this.step = step;
    this.isLogFull = isLogFull;
  }

  /** Drops the entries that the newest snapshot covers, except those that followers still need. */
  void compactLog() {
    if (compaction.newest().isAfter(core.logStart())) {
      LogIndex upTo =
          compaction.upTo(core.status().followers(), core.logStart(), isLogFull.getAsBoolean());
      if (upTo.isAfter(core.logStart())) {
        step.accept(new Input.Compact(upTo));
      }
    }
  }

  /** Begins a snapshot of the queues, which have applied the log up to {@code applied}. */
  void takeIfDue(QueueState queues, LogIndex applied, long tick) {
    if (examinedFormat != queues.format() && !compaction.isTaking()) {
      examinedFormat = queues.format();
      compaction.found(keptFileBytes(), queues.keptBytes());
    }
    if (compaction.isDue(applied, tick, isLogFull.getAsBoolean(), queues.diskBytes())
        || compaction.wouldDropMessages(tick, queues.keptBytes())
        || (!environment.hasRoom()
            && compaction.wouldFreeDisk(
                applied, tick, environment.reclaimableLogBytes(), queues.diskBytes()))) {
      SnapshotPoint point = core.snapshotPoint(applied);
      if (!point.configuration().voters().isEmpty()) { // empty while this node is joining
        compaction.begun(tick, queues.memoryBytes(), queues.diskBytes(), queues.keptBytes());
        environment.snapshots().take(point, queues.freeze(), entries(compaction.newest(), applied));
      }
    }
  }

  private long keptFileBytes() {
    if (compaction.newest().equals(LogIndex.ZERO)) {
      return 0;
    }
    try (KeptEntries.View kept = environment.keptEntries()) {
      return kept.files().stream().mapToLong(KeptFile::entryBytes).sum();
    }
  }

  /** Returns the entries that a snapshot or backup needs from the log in memory. */
  List<Entry> entries(LogIndex after, LogIndex upTo) {
    return core.entriesFrom(after.next(), Math.toIntExact(upTo.value() - after.value()));
  }

  void send(NodeId follower) {
    environment.observe(new ReplicaEvent.PeerNote("sending the snapshot to " + follower));
    compaction.sendingBegun(follower, compaction.newest());
    environment.snapshots().send(follower, core.term());
  }

  /** Returns the queues of the snapshot that the core has just accepted. */
  QueueState offeredQueues() {
    return offered.orElseThrow().state();
  }

  /** Continues the log after that snapshot. */
  void installed(SnapshotPoint point) {
    SnapshotEvent.Received received = offered.orElseThrow();
    compaction.installed(point.index(), received.state().diskBytes());
    examinedFormat = 0;
    environment.submit(new LogTask.StartAfter(point, false));
    environment.note("installed snapshot " + point.describe() + " from " + received.from());
  }

  void handle(SnapshotEvent event, long tick) {
    switch (event) {
      case SnapshotEvent.Taken(LogIndex index, boolean leavesSparse) -> {
        if (compaction.finished(index, leavesSparse, tick)) {
          environment.submit(new LogTask.StartAfter(core.snapshotPoint(index), true));
          compactLog();
          environment.note("snapshot up to " + index);
        }
      }
      case SnapshotEvent.NotTaken() -> {
        compaction.failed(tick);
        environment.note("not enough disk space for a snapshot; will retry");
      }
      case SnapshotEvent.Postponed() -> compaction.postponed(tick);
      case SnapshotEvent.OfDisk ofDisk -> disk.handle(ofDisk, tick);
      case SnapshotEvent.Sending(NodeId to, LogIndex index) -> compaction.sendingBegun(to, index);
      case SnapshotEvent.Sent(NodeId to, LogIndex index, boolean complete) -> {
        String end = complete ? " sent" : " given up";
        environment.observe(
            new ReplicaEvent.PeerNote("snapshot up to " + index + " to " + to + end));
        compaction.sendingEnded(to, complete);
        step.accept(new Input.SnapshotSent(to, index, complete));
      }
      case SnapshotEvent.Unusable(NodeId from, String what) ->
          environment.note("the snapshot from " + from + " cannot be used: " + what);
      case SnapshotEvent.Received received -> {
        offered = Optional.of(received);
        step.accept(new Input.InstallSnapshot(received.from(), received.term(), received.point()));
        offered = Optional.empty();
      }
    }
  }
}
