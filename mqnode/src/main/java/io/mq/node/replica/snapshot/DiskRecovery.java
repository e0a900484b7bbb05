package io.mq.node.replica.snapshot;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Restored;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogRefusedException.Reason;
import io.mq.node.storage.LogSalvage;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.RepairMarker;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.Scrubber;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Opens a replica's log and snapshots at startup, and makes them consistent with each other.
 *
 * <p>If data is damaged, the node starts with what is left, {@link Restored#repair() under repair}:
 * it does not vote or count towards the quorum until a leader has restored the missing data. A
 * {@link RepairMarker} preserves this state across restarts. A damaged single-node cluster does not
 * start, because no other node could repair it.
 *
 * <p>Not reusable, not thread-safe.
 */
public final class DiskRecovery {

  private final Disk disk;
  private final Identity identity;
  private final LogSettings settings;
  private final Configuration initial;
  private final Predicate<Configuration> hasGrown;
  private final Consumer<String> findings;
  private Optional<String> lost = Optional.empty();

  /**
   * The recovered data.
   *
   * @param log owned by the caller, who must close it
   * @param queues the state of the newest snapshot
   * @param lost describes the damage while the node is under repair
   */
  public record Opened(
      SegmentedLog log,
      SnapshotStore snapshots,
      Restored restored,
      QueueState queues,
      Optional<String> lost) {}

  /**
   * Creates a recovery of an existing directory.
   *
   * @param initial the members if there is no snapshot
   * @param hasGrown tells whether a peer is known that became a member after the given ones
   * @param findings receives log lines about the state of the data
   */
  public DiskRecovery(
      Disk disk,
      Identity identity,
      LogSettings settings,
      Configuration initial,
      Predicate<Configuration> hasGrown,
      Consumer<String> findings) {
    this.hasGrown = hasGrown;
    this.disk = disk;
    this.identity = identity;
    this.settings = settings;
    this.initial = initial;
    this.findings = findings;
  }

  /**
   * Opens the log and the snapshots.
   *
   * @param repairId unique to this start of the node
   * @throws LogRefusedException with a message for the user, if the directory belongs to another
   *     node, or is damaged and no other node could repair it
   */
  public Opened open(long repairId) throws IOException {
    lost = RepairMarker.read(disk);
    List<Damage> minor = Scrubber.findMinorDamage(disk);
    Recovered.Intact log = openLog();
    if (lost.isEmpty()) {
      RepairMarker.deleteSetAside(disk);
      findings.accept(log.describe());
    } else {
      findings.accept(
          "under repair: "
              + lost.get()
              + "; this node does not vote or count towards the quorum until a leader has repaired"
              + " it");
    }
    Opened opened = withSnapshots(log, repairId);
    minor.removeIf(damage -> damage.isInLog() && lost.isPresent());
    opened.snapshots().scrubber().watch(opened.log(), minor);
    return opened;
  }

  private Recovered.Intact openLog() throws IOException {
    return switch (SegmentedLog.open(disk, identity, settings)) {
      case Recovered.Intact intact -> intact;
      case Recovered.Damaged damaged -> salvage(damaged);
    };
  }

  private Recovered.Intact salvage(Recovered.Damaged damaged) throws IOException {
    if (LogSalvage.isOnlyIdentity(damaged)) {
      LogSalvage.rewriteIdentity(disk, identity);

      return openLog();
    }
    noteLoss(damaged.describe(), damaged.mark(), damaged.before());
    return LogSalvage.restart(disk, identity, settings, damaged);
  }

  private Opened withSnapshots(Recovered.Intact found, long repairId) throws IOException {
    Recovered.Intact log = found;
    try {
      while (true) {
        try {
          SnapshotStore.require(disk, log.mark());
          SnapshotStore snapshots = SnapshotStore.open(disk, identity, settings);
          QueueState queues = SnapshotFiles.loadNewest(snapshots);
          Recovered.Intact aligned = snapshots.align(log);
          Restored restored = aligned.restored(initial);
          requireSupport(restored.entries());
          return new Opened(
              aligned.log(),
              snapshots,
              lost.isPresent() ? restored.damaged(repairId) : restored,
              queues,
              lost);
        } catch (SnapshotDamagedException e) {
          noteLoss(
              "the snapshot is damaged in " + e.damage().describe(), log.mark(), log.entries());
          log.log().close();
          log = LogSalvage.restart(disk, identity, settings, log.hardState());
          SnapshotStore.setAside(disk, e);
        }
      }
    } catch (IOException e) {
      log.log().close();
      throw e;
    }
  }

  /** Refuses a log of a cluster that has changed to a newer format. */
  private void requireSupport(List<Entry> entries) throws LogRefusedException {
    for (Entry entry : entries) {
      int format = entry.kind() == Entry.Kind.COMMAND ? CommandCodec.newFormat(entry.payload()) : 0;
      if (format > settings.newestFormat()) {
        throw LogRefusedException.newerFormat(
            "the log has format " + format, settings.newestFormat());
      }
    }
  }

  private void noteLoss(String what, Optional<SnapshotPoint> mark, List<Entry> entries)
      throws IOException {
    Configuration members = mark.map(SnapshotPoint::configuration).orElse(initial);
    for (Entry entry : entries) {
      if (entry.kind() == Entry.Kind.CONFIGURATION) {
        members = Configuration.decode(entry.payload());
      }
    }
    // The entries that added other members may be among those that are lost.
    if (members.members().size() == 1 && !hasGrown.test(members)) {
      throw new LogRefusedException(
          Reason.DAMAGED,
          what
              + "; no other node has a copy: start a new cluster from a backup (mqctl cluster up"
              + " --from), or start with an empty directory and lose what this one held");
    }
    findings.accept("DAMAGED: " + what);
    lost = Optional.of(lost.orElse(what));
    RepairMarker.write(disk, lost.get());
  }
}
