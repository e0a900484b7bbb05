package io.mq.node.main;

import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Credentials;
import io.mq.node.raft.Founding;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.storage.Identity;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Origin;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The node's data directory, open and locked.
 *
 * @param credentials the identity of the directory, with this start
 * @param peers the data directories of the peers this node has seen
 * @param opened the recovered data; the node's loop closes the log
 */
record DataDirectory(
    FileDisk directory,
    Disk disk,
    Credentials credentials,
    Origin origin,
    KnownPeers peers,
    DiskRecovery.Opened opened)
    implements AutoCloseable {

  /**
   * Opens the data directory of a node, or creates it.
   *
   * @param settings of the log
   * @param initial the members in the configuration file, used only for a new directory
   * @param mustExist do not create it: a node that lost its data has forgotten its votes and must
   *     not return under its old name (lesson 26)
   * @param bootstrap how a new directory comes to count
   * @param wrapper wraps the disk, for example to inject faults
   * @param log receives the findings of the recovery
   * @throws StartFailedException if the directory does not belong to this node; it is unchanged
   */
  static DataDirectory open(
      Path path,
      Identity identity,
      LogSettings settings,
      Configuration initial,
      boolean mustExist,
      Bootstrap bootstrap,
      UnaryOperator<Disk> wrapper,
      Consumer<String> log)
      throws StartFailedException {
    FileDisk directory = null;
    try {
      checkPath(path, identity.nodeId(), mustExist);
      directory = FileDisk.open(path);
      Disk disk = wrapper.apply(directory);
      Optional<String> refusal = Refusal.read(disk);
      if (refusal.isPresent()) {
        throw new StartFailedException(
            refusal.get() + " (recorded in " + path.resolve(Refusal.FILE) + ")");
      }
      if (!SegmentedLog.isCreated(disk)) {
        create(disk, identity, initial, bootstrap, Founding.NO_BACKUP, settings);
        log.accept("storage created in " + path);
      }
      Origin origin = Origin.read(disk).orElseThrow(() -> originLost(identity.nodeId()));
      KnownPeers peers = KnownPeers.open(disk);
      Consumer<String> storage = line -> log.accept("storage " + line);
      DiskRecovery.Opened opened =
          new DiskRecovery(disk, identity, settings, origin.initial(), storage)
              .open(new SecureRandom().nextLong());
      Credentials credentials = peers.start(origin, new SecureRandom().nextLong(), bootstrap);
      opened.snapshots().scrubber().watch(origin.on(disk));
      opened.snapshots().scrubber().watch(peers);
      opened
          .snapshots()
          .newest()
          .ifPresent(
              snapshot ->
                  log.accept(
                      "snapshot "
                          + snapshot.point().describe()
                          + " with "
                          + opened.queues().messageCount()
                          + " messages"));
      return new DataDirectory(directory, disk, credentials, origin, peers, opened);
    } catch (LogRefusedException e) {
      String advice =
          e.reason() == LogRefusedException.Reason.OTHER_CLUSTER
                  && identity.clusterId().startsWith(NodeConfigReader.DERIVED_ID_PREFIX)
              ? "; if only addresses have changed, set cluster_id in the configuration file to the"
                  + " cluster of the directory"
              : "";
      throw closing(
          directory,
          new StartFailedException("data directory " + path + ": " + e.getMessage() + advice, e));
    } catch (IOException e) {
      throw closing(directory, new StartFailedException(e.getMessage(), e));
    } catch (StartFailedException e) {
      throw closing(directory, e);
    }
  }

  /** Creates the files of a node that is known never to have run. */
  static void create(Disk disk, Identity identity, Configuration initial) throws IOException {
    create(disk, identity, initial, Bootstrap.NEW, Founding.NO_BACKUP);
  }

  /**
   * Creates the files of a node without data.
   *
   * @param data see {@link Founding#data}
   */
  static void create(
      Disk disk, Identity identity, Configuration initial, Bootstrap bootstrap, long data)
      throws IOException {
    create(disk, identity, initial, bootstrap, data, LogSettings.DEFAULT);
  }

  private static void create(
      Disk disk,
      Identity identity,
      Configuration initial,
      Bootstrap bootstrap,
      long data,
      LogSettings settings)
      throws IOException {
    SecureRandom random = new SecureRandom();
    new Origin(random.nextLong(), initial).create(disk);
    KnownPeers.create(disk, bootstrap, Founding.of(initial, data));
    SegmentedLog.create(disk, identity, settings, random.nextLong());
  }

  private static StartFailedException originLost(NodeId node) {
    return new StartFailedException(
        "the file "
            + Origin.FILE
            + " of the data directory is missing or damaged, and so is its copy; restore the"
            + " original file, or let the node rejoin under a new name with mqctl node rejoin "
            + node);
  }

  private static StartFailedException closing(FileDisk disk, StartFailedException failure) {
    if (disk != null) {
      try {
        disk.close();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    return failure;
  }

  /** Checks the path before anything is created, in case it was mistyped. */
  private static void checkPath(Path path, NodeId node, boolean mustExist)
      throws IOException, StartFailedException {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new StartFailedException("data directory " + path + " is a file");
    }
    boolean ours = Files.exists(path) && isCreated(path);
    if (mustExist && !ours) {
      throw noData(path, node);
    }
    if (!ours && Files.exists(path)) {
      Optional<String> foreign = firstForeignFile(path);
      if (foreign.isPresent()) {
        throw new StartFailedException(
            "data directory "
                + path
                + " does not belong to a node and is not empty: it contains "
                + foreign.get());
      }
    }
  }

  private static boolean isCreated(Path path) throws IOException {
    try (FileDisk disk = FileDisk.openReadOnly(path)) {
      return SegmentedLog.isCreated(disk);
    }
  }

  private static StartFailedException noData(Path path, NodeId node) {
    return new StartFailedException(
        "data directory "
            + path
            + " has no data, and a node that has run before must not start without it; restore"
            + " the original directory, not an older copy, or let the node rejoin under a new"
            + " name with mqctl node rejoin "
            + node);
  }

  /**
   * Ignores a file "log", which may contain the output of the node, and what file systems and
   * storage servers put into the root of a new volume.
   */
  private static Optional<String> firstForeignFile(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> !isOfFileSystem(file))
          .map(file -> file.getFileName().toString())
          .filter(
              name ->
                  !name.matches("log|lock|(origin|peers)(-copy)?|.*\\.tmp|segment-[0-9]+\\.log"))
          .sorted()
          .findFirst();
    }
  }

  private static boolean isOfFileSystem(Path file) {
    return Files.isDirectory(file)
        && file.getFileName()
            .toString()
            .matches(
                "lost\\+found|\\.zfs|\\.snapshots?|\\.snap|\\.Trash(es|-[0-9]+)|\\.fseventsd|\\.Spotlight-V100");
  }

  /** Unlocks the directory. The node's loop closes the log. */
  @Override
  public void close() throws IOException {
    directory.close();
  }
}
