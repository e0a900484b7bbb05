package io.mq.node.main;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.config.InitialState;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates the data directory of a new node from a backup, or with a given log, which reproduces
 * scenarios such as figure 7 of the Raft paper.
 */
final class InitialData {

  private InitialData() {}

  /**
   * Writes the log that a file describes, unless the node has data.
   *
   * @param members the members in the configuration file
   * @return the number of entries, or empty if the node has data
   * @throws StartFailedException if the file or the directory cannot be used
   */
  static Optional<Integer> writeLog(
      Path directory, Identity identity, Configuration members, Path file)
      throws StartFailedException {
    InitialState state;
    try {
      state = InitialState.parse(Files.readString(file));
    } catch (IOException e) {
      throw new StartFailedException("initial state " + file + ": " + e.getMessage(), e);
    }
    try (FileDisk disk = FileDisk.open(directory)) {
      if (SegmentedLog.isCreated(disk)) {
        return Optional.empty();
      }
      DataDirectory.create(disk, identity, members);
      if (!(SegmentedLog.open(disk, identity, LogSettings.DEFAULT)
          instanceof Recovered.Intact intact)) {
        throw new IOException("cannot read the new log");
      }
      try (SegmentedLog log = intact.log()) {
        HardState hardState = new HardState(new Term(state.term()), Optional.empty());
        log.write(List.of(new Output.Write(1, Optional.of(hardState), entries(state))));
        log.force();
      }
      return Optional.of(state.log().size());
    } catch (IOException e) {
      throw new StartFailedException("data directory " + directory + ": " + e.getMessage(), e);
    }
  }

  private static List<Entry> entries(InitialState state) {
    List<Entry> entries = new ArrayList<>();
    for (InitialState.Entry each : state.log()) {
      LogIndex index = new LogIndex(entries.size() + 1);
      Optional<Command> command = command(each);
      entries.add(
          Entry.of(
              index,
              new Term(each.term()),
              command.isPresent() ? Entry.Kind.COMMAND : Entry.Kind.NO_OP,
              0,
              command.map(CommandCodec::encode).orElseGet(() -> ByteBuffer.allocate(0))));
    }
    return entries;
  }

  private static Optional<Command> command(InitialState.Entry entry) {
    return entry
        .topic()
        .map(
            topic ->
                entry
                    .message()
                    .<Command>map(message -> Command.Put.of(topic, List.of(Body.of(message))))
                    .orElseGet(() -> new Command.CreateTopic(topic)));
  }

  /**
   * Restores a backup as the first snapshot, unless the node has data. The nodes treat it as
   * committed, so its digest becomes a part of their founding.
   *
   * @param members the members in the configuration file
   * @param maxQueueBytes memory limit of the queues
   * @return a summary of the backup, or empty if the node has data
   * @throws StartFailedException if the backup or the directory cannot be used
   */
  static Optional<BackupSummary> restore(
      Path directory, Identity identity, Configuration members, Path file, long maxQueueBytes)
      throws StartFailedException {
    return restore(directory, identity, members, file, maxQueueBytes, Bootstrap.NEW);
  }

  /** Restores a backup into a directory that may replace a lost one. */
  static Optional<BackupSummary> restore(
      Path directory,
      Identity identity,
      Configuration members,
      Path file,
      long maxQueueBytes,
      Bootstrap bootstrap)
      throws StartFailedException {
    try (FileDisk disk = FileDisk.open(directory)) {
      if (SegmentedLog.isCreated(disk)) {
        return Optional.empty();
      }
      for (String name : disk.list()) {
        if (name.startsWith("snapshot-")) {
          disk.delete(name); // Left by an interrupted start, perhaps from another backup.
        }
      }
      SnapshotStore snapshots = SnapshotStore.open(disk, identity, LogSettings.DEFAULT);
      BackupSummary summary;
      MessageDigest digest = sha256();
      try (KeptWriter kept = snapshots.beginKept()) {
        BackupLoader<IOException> loader = SnapshotFiles.loader(kept);
        summary = read(file, loader, digest);
        QueueState state = loader.finish();
        if (state.memoryBytes() > maxQueueBytes) {
          throw tooLarge(file, maxQueueBytes);
        }
        SnapshotPoint point =
            new SnapshotPoint(
                new LogIndex(loader.lastIndex()), Term.ZERO, loader.timeMillis(), members);
        SnapshotFiles.save(snapshots, point, state.freeze(), kept.finish(), kept);
      }
      // Last, because it marks the directory as complete.
      DataDirectory.create(
          disk, identity, members, bootstrap, ByteBuffer.wrap(digest.digest()).getLong());
      return Optional.of(summary);
    } catch (IOException e) {
      throw new StartFailedException("data directory " + directory + ": " + e.getMessage(), e);
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  private static BackupSummary read(
      Path file, BackupLoader<IOException> loader, MessageDigest digest)
      throws StartFailedException {
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      return BackupReader.read(in, loader);
    } catch (NoSuchFileException e) {
      // Operators delete the backup after a restore, while the option stays in the node's files.
      throw new StartFailedException(
          "this node has no data, and the backup "
              + file
              + " does not exist; if the node has run before, mount its disk or replace it with"
              + " mqctl node rejoin, and otherwise copy the backup there",
          e);
    } catch (IOException e) {
      throw new StartFailedException("backup " + file + " cannot be used: " + e.getMessage(), e);
    }
  }

  private static StartFailedException tooLarge(Path file, long maxQueueBytes) {
    return new StartFailedException(
        "backup "
            + file
            + " needs more than the "
            + (maxQueueBytes >> 20)
            + " MiB that this node's heap has for queues; start a new cluster with a larger heap"
            + " (heap in a cluster file, or MQ_HEAP)");
  }
}
