package io.mq.node.tools.convert;

import io.mq.node.queue.BackupLoader;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.identity.Origin;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.node.tools.offline.CombinedLog;
import io.mq.node.tools.offline.StoppedNode;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Converts the directories of a stopped cluster. Every node gets the same snapshot, made from the
 * log that would have won the next election. Nodes cannot be converted one by one: today's queues
 * refer to the log entries of their messages, which the old snapshots do not name, so nodes with
 * different snapshots would end up with different states.
 *
 * <p>The result depends only on the old files, which stay. So a second run completes the first.
 */
final class Conversion {

  private final List<DirectorySwitch> directories;
  private final Consumer<String> report;

  /** The caller holds the locks of the directories. See {@link DirectorySwitch}. */
  Conversion(List<Path> paths, Consumer<String> report, Runnable beforeChange) {
    this.directories = paths.stream().map(path -> new DirectorySwitch(path, beforeChange)).toList();
    this.report = report;
  }

  /** Converts the directories that are not converted yet. */
  void run() throws IOException {
    for (DirectorySwitch directory : directories) {
      directory.rollBack();
    }
    if (directories.stream().allMatch(DirectorySwitch::isConverted)) {
      report.accept("There is nothing to convert.");
      return;
    }
    Map<DirectorySwitch, StoppedNode> nodes = inspect();
    CombinedLog log = new CombinedLog(List.copyOf(nodes.values()));
    String source = log.end().describe();
    requireSameLog(source);
    if (!log.doubts().isEmpty()) {
      throw new IOException(
          "nothing was converted, because "
              + String.join(", and ", log.doubts())
              + "; name the directories of all nodes, or let the old release repair them first");
    }
    OldQueues queues = new OldQueues(log);
    nodes.keySet().removeIf(DirectorySwitch::isConverted);
    // First what can fail for lack of room, while the old release can still run all nodes.
    try {
      for (var node : nodes.entrySet()) {
        write(node.getKey().staging(), node.getValue(), log, queues);
      }
    } catch (IOException e) {
      for (DirectorySwitch directory : nodes.keySet()) {
        directory.rollBack();
      }
      throw new IOException("nothing was converted: " + e.getMessage(), e);
    }
    for (DirectorySwitch directory : nodes.keySet()) {
      directory.commit(source);
      report.accept("Converted " + directory.directory() + " (" + queues.describe() + ").");
    }
  }

  private Map<DirectorySwitch, StoppedNode> inspect() throws IOException {
    Map<DirectorySwitch, StoppedNode> nodes = new LinkedHashMap<>();
    for (DirectorySwitch directory : directories) {
      if (directory.isConverted() && directory.source().isEmpty()) {
        throw tooLate(directory.directory() + " has a newer layout and no old files");
      }
      StoppedNode node =
          StoppedNode.inspect(directory.directory().toString(), new OldDisk(directory.oldFiles()));
      node.damages().forEach(damage -> report.accept(node.path() + ": " + damage + "."));
      if (node.id().isPresent()) {
        nodes.put(directory, node);
      } else {
        report.accept("Left out " + node.path() + ", which has no readable files of a node.");
      }
    }
    return nodes;
  }

  private void requireSameLog(String source) throws IOException {
    for (DirectorySwitch directory : directories) {
      if (directory.isConverted() && !directory.source().orElseThrow().equals(source)) {
        throw tooLate(
            "%s was made from the log up to entry %s, but that of these directories ends with %s"
                .formatted(directory.directory(), directory.source().orElseThrow(), source));
      }
    }
  }

  private static IOException tooLate(String why) {
    return new IOException(
        "cannot convert the other directories, because "
            + why
            + "; replace their nodes (mqctl wipe, mqctl node rejoin), or go back to the old files"
            + " on all nodes and convert them together");
  }

  private static void write(Path folder, StoppedNode node, CombinedLog log, OldQueues queues)
      throws IOException {
    Identity identity = node.remains().identity().orElseThrow();
    SecureRandom random = new SecureRandom();
    try (FileDisk disk = FileDisk.open(folder)) {
      writeSnapshot(SnapshotStore.open(disk, identity, LogSettings.DEFAULT), log.end(), queues);
      // These two files have kept their form. They tell which nodes have lost their data.
      Disk old = new OldDisk(Path.of(node.path()));
      Origin.read(old)
          .orElseGet(() -> new Origin(random.nextLong(), log.end().configuration()))
          .create(disk);
      if (old.list().contains("peers")) {
        try (DiskFile peers = disk.create("peers")) {
          peers.write(0, List.of(node.remains().read("peers")));
          peers.force();
        }
      }
      SegmentedLog.create(disk, identity, LogSettings.DEFAULT, random.nextLong());
      if (!(SegmentedLog.open(disk, identity, LogSettings.DEFAULT)
          instanceof Recovered.Intact intact)) {
        throw new IOException("cannot read back the log in " + folder);
      }
      try (SegmentedLog created = intact.log()) {
        // No vote is needed: every election from now on is in a later term.
        HardState state = new HardState(log.highestTerm(), Optional.empty());
        created.write(List.of(new Output.Write(1, Optional.of(state), List.of())));
        created.force();
      }
    }
  }

  private static void writeSnapshot(SnapshotStore snapshots, SnapshotPoint end, OldQueues queues)
      throws IOException {
    try (KeptWriter kept = snapshots.beginKept()) {
      BackupLoader<IOException> loader = SnapshotFiles.loader(kept);
      queues.copyTo(loader);
      // The old indexes stay used up, because they are the ids of sessions.
      LogIndex index = LogIndex.max(new LogIndex(loader.lastIndex()), end.index());
      SnapshotPoint point =
          new SnapshotPoint(index, end.term(), end.timeMillis(), end.configuration());
      SnapshotFiles.save(snapshots, point, loader.finish().freeze(), kept.finish(), kept);
    }
  }
}
