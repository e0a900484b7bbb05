package io.mq.node.main;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.server.auth.Digests;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates the data directory of a new node from a backup, or with a given log, which reproduces
 * scenarios such as figure 7 of the Raft paper.
 */
final class InitialData {

  private InitialData() {}

  /** Describes a new directory, with the members in the configuration file. */
  static DataDirectory.Setup setup(NodeConfig config, boolean joins, Bootstrap bootstrap) {
    return new DataDirectory.Setup(
        new Identity(config.clusterId(), config.self()),
        Node.members(config, joins),
        bootstrap,
        LogSettings.DEFAULT,
        AdmissionRules.SOUND);
  }

  /**
   * Writes the log that a file describes, unless the node has data.
   *
   * @return the number of entries, or empty if the node has data
   * @throws IOException if the file or the directory cannot be used
   */
  static Optional<Integer> writeLog(Path directory, DataDirectory.Setup setup, Path file)
      throws IOException {
    InitialState state;
    try {
      state = InitialState.parse(Files.readString(file));
    } catch (IOException e) {
      throw new IOException("initial state " + file + ": " + e.getMessage(), e);
    }
    try (FileDisk disk = FileDisk.open(directory)) {
      if (!DataDirectory.create(disk, setup, new SecureRandom())) {
        return Optional.empty();
      }
      if (!(SegmentedLog.open(disk, setup.identity(), setup.settings())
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
      throw new IOException("data directory " + directory + ": " + e.getMessage(), e);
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
        .map(topic ->
            entry
                .message()
                .<Command>map(message -> Command.Put.of(topic, List.of(Body.of(message))))
                .orElseGet(() -> new Command.CreateTopic(topic)));
  }

  /**
   * Restores a backup as the first snapshot, unless the node has data.
   *
   * @param maxQueueBytes memory limit of the queues
   * @param mustBeOpen refuse a backup unless its cluster served anyone, as this node will
   * @return a summary of the backup, or empty if the node has data
   * @throws IOException if the backup or the directory cannot be used
   */
  static Optional<BackupSummary> restore(
      Path directory, DataDirectory.Setup setup, Path file, long maxQueueBytes, boolean mustBeOpen)
      throws IOException {
    BackupFile backup = new BackupFile(file, maxQueueBytes, mustBeOpen);
    try (FileDisk disk = FileDisk.open(directory)) {
      DataDirectory.restore(disk, setup, backup, new SecureRandom());
      return backup.summary;
    } catch (UnusableException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException("data directory " + directory + ": " + e.getMessage(), e);
    }
  }

  /** The backup is at fault, and not the directory. */
  private static final class UnusableException extends IOException {
    UnusableException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private static final class BackupFile implements DataDirectory.Backup {
    private final Path file;
    private final long maxQueueBytes;
    private final boolean mustBeOpen;
    private Optional<BackupSummary> summary = Optional.empty();

    BackupFile(Path file, long maxQueueBytes, boolean mustBeOpen) {
      this.mustBeOpen = mustBeOpen;
      this.file = file;
      this.maxQueueBytes = maxQueueBytes;
    }

    @Override
    public long readInto(BackupLoader<IOException> loader) throws UnusableException {
      try (DigestInputStream in =
          new DigestInputStream(Files.newInputStream(file), Digests.of("SHA-256"))) {
        summary = Optional.of(BackupReader.read(in, loader));
        if (mustBeOpen && !summary.get().isOpen()) {
          throw new IOException(
              "its cluster may have had users, but this node would serve anyone; "
                  + NodeUsers.ADVICE);
        }
        return ByteBuffer.wrap(in.getMessageDigest().digest()).getLong();
      } catch (NoSuchFileException e) {
        // Operators delete the backup after a restore, while the option stays in the node's files.
        throw new UnusableException(
            "this node has no data, and the backup "
                + file
                + " does not exist; if the node has run before, mount its disk or replace it with"
                + " mqctl node rejoin, and otherwise copy the backup there",
            e);
      } catch (IOException e) {
        throw new UnusableException("backup " + file + " cannot be used: " + e.getMessage(), e);
      }
    }

    @Override
    public void check(QueueState queues) throws UnusableException {
      if (queues.memoryBytes() > maxQueueBytes) {
        throw new UnusableException(
            "backup "
                + file
                + " needs more than the "
                + (maxQueueBytes >> 20)
                + " MiB that this node's heap has for queues; start a new cluster with a larger"
                + " heap (heap in a cluster file, or MQ_HEAP)",
            null);
      }
    }
  }
}
