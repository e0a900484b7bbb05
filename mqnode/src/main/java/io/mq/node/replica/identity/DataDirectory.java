package io.mq.node.replica.identity;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.QueueState;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The files of a node, from their creation to each start.
 *
 * @param standing who counts; the replica of this start takes it over
 * @param opened the recovered data; the caller must close the log
 */
public record DataDirectory(
    Disk disk,
    Setup setup,
    Origin origin,
    KnownPeers peers,
    Standing standing,
    DiskRecovery.Opened opened) {

  /**
   * What a node is started with.
   *
   * @param initial the members in its configuration file, used only for a new directory
   * @param bootstrap how a new directory comes to count
   */
  public record Setup(
      Identity identity,
      Configuration initial,
      Bootstrap bootstrap,
      LogSettings settings,
      AdmissionRules rules) {}

  /** The backup from which a cluster starts. */
  public interface Backup {
    /** Hands the content to the loader, and returns a digest of it. */
    long readInto(BackupLoader<IOException> loader) throws IOException;

    /** Throws an exception if the node cannot hold these queues. */
    default void check(QueueState queues) throws IOException {}
  }

  /** A peer has shown earlier that the directory is not the one with which its node joined. */
  public static final class RefusedException extends IOException {

    RefusedException(String reason) {
      super(reason);
    }
  }

  /** Returns true if a directory without a log may have this file, from an interrupted creation. */
  public static boolean isLeftover(String name) {
    return name.matches("(origin|peers)(-copy)?|.*\\.tmp|segment-[0-9]+\\.log");
  }

  /** Creates the files of a node without data, unless it has them. Returns true if it did. */
  public static boolean create(Disk disk, Setup setup, RandomGenerator random) throws IOException {
    boolean isNew = !SegmentedLog.isCreated(disk);
    if (isNew) {
      create(disk, setup, Founding.NO_BACKUP, random);
    }
    return isNew;
  }

  private static void create(Disk disk, Setup setup, long data, RandomGenerator random)
      throws IOException {
    new Origin(random.nextLong(), setup.initial).create(disk);
    KnownPeers.create(disk, setup.bootstrap, Founding.of(setup.initial, data));
    // Last, because it marks the directory as complete.
    SegmentedLog.create(disk, setup.identity, setup.settings, random.nextLong());
  }

  /**
   * Like {@link #create}, with a backup as the first snapshot. The nodes treat that as committed,
   * so its digest becomes a part of their founding.
   */
  public static void restore(Disk disk, Setup setup, Backup backup, RandomGenerator random)
      throws IOException {
    if (SegmentedLog.isCreated(disk)) {
      return;
    }
    for (String name : disk.list()) {
      if (name.startsWith("snapshot-")) {
        disk.delete(name); // Left by an interrupted start, perhaps from another backup.
      }
    }
    SnapshotStore snapshots = SnapshotStore.open(disk, setup.identity, setup.settings);
    long digest;
    try (KeptWriter kept = snapshots.beginKept()) {
      BackupLoader<IOException> loader = SnapshotFiles.loader(kept);
      digest = backup.readInto(loader);
      QueueState state = loader.finish();
      backup.check(state);
      SnapshotPoint point =
          new SnapshotPoint(
              new LogIndex(loader.lastIndex()), Term.ZERO, loader.timeMillis(), setup.initial);
      SnapshotFiles.save(snapshots, point, state.freeze(), kept.finish(), kept);
    }
    create(disk, setup, digest, random);
  }

  /**
   * Opens a directory for a start of its node, after creating it if it is new.
   *
   * @param name names the directory in messages
   * @param log receives the findings of the recovery
   * @throws RefusedException if the node must never start on it again
   * @throws LogRefusedException if it belongs to another node, or is damaged beyond repair
   */
  public static DataDirectory open(
      Disk disk, String name, Setup setup, RandomGenerator random, Consumer<String> log)
      throws IOException {
    Optional<String> refusal = Refusal.read(disk);
    if (refusal.isPresent()) {
      throw new RefusedException(
          refusal.get() + " (recorded in " + name + "/" + Refusal.FILE + ")");
    }
    if (create(disk, setup, random)) {
      log.accept("storage created in " + name);
    }
    Origin origin = Origin.read(disk).orElseThrow(() -> originLost(setup.identity.nodeId()));
    KnownPeers peers = KnownPeers.open(disk);
    DiskRecovery.Opened opened =
        new DiskRecovery(
                disk,
                setup.identity,
                setup.settings,
                origin.initial(),
                peers::hasJoinedAfter,
                line -> log.accept("storage " + line))
            .open(random.nextLong());
    DirectoryId id = peers.start(origin, random.nextLong());
    opened.snapshots().scrubber().watch(origin.on(disk));
    opened.snapshots().scrubber().watch(peers);
    Standing standing =
        new Standing(id, peers.hasJoined(), setup.bootstrap, peers.founding(), setup.rules);
    return new DataDirectory(disk, setup, origin, peers, standing, opened);
  }

  private static LogRefusedException originLost(NodeId node) {
    return new LogRefusedException(
        LogRefusedException.Reason.MISSING_FILES,
        "the file "
            + Origin.FILE
            + " is missing or damaged, and so is its copy; restore the original file, or let the"
            + " node rejoin under a new name with mqctl node rejoin "
            + node);
  }
}
