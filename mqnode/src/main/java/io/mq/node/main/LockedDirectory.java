package io.mq.node.main;

import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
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

/** The node's data directory on a real file system, open and locked. */
record LockedDirectory(FileDisk files, DataDirectory data) implements AutoCloseable {

  /**
   * Opens the data directory of a node, or creates it.
   *
   * @param mustExist do not create it: a node that lost its data has forgotten its votes and must
   *     not return under its old name (lesson 26)
   * @param wrapper wraps the disk, for example to inject faults
   * @param log receives the findings of the recovery
   * @throws IOException if the directory does not belong to this node; it is unchanged
   */
  static LockedDirectory open(
      Path path,
      DataDirectory.Setup setup,
      boolean mustExist,
      UnaryOperator<Disk> wrapper,
      Consumer<String> log)
      throws IOException {
    Identity identity = setup.identity();
    FileDisk files = null;
    try {
      checkPath(path, identity.nodeId(), mustExist);
      files = FileDisk.open(path);
      DataDirectory data =
          DataDirectory.open(wrapper.apply(files), path.toString(), setup, new SecureRandom(), log);
      long messages = data.opened().queues().messageCount();
      data.opened()
          .snapshots()
          .newest()
          .map(snapshot ->
              "snapshot " + snapshot.point().describe() + " with " + messages + " messages")
          .ifPresent(log);
      return new LockedDirectory(files, data);
    } catch (IOException e) {
      Node.closeQuietly(files);
      if (!(e instanceof LogRefusedException refused)) {
        throw e;
      }
      String advice =
          refused.reason() == LogRefusedException.Reason.OTHER_CLUSTER
                  && identity.clusterId().startsWith(NodeConfigReader.DERIVED_ID_PREFIX)
              ? "; if only addresses have changed, set cluster_id in the configuration file to the"
                  + " cluster of the directory"
              : "";
      throw new IOException("data directory " + path + ": " + e.getMessage() + advice, e);
    }
  }

  /** Checks the path before anything is created, in case it was mistyped. */
  private static void checkPath(Path path, NodeId node, boolean mustExist) throws IOException {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new IOException("data directory " + path + " is a file");
    }
    boolean ours = Files.exists(path) && isCreated(path);
    if (mustExist && !ours) {
      throw noData(path, node);
    }
    if (!ours && Files.exists(path)) {
      Optional<String> foreign = firstForeignFile(path);
      if (foreign.isPresent()) {
        throw new IOException(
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

  private static IOException noData(Path path, NodeId node) {
    return new IOException(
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
          .filter(name -> !name.matches("log|lock") && !DataDirectory.isLeftover(name))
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
    files.close();
  }
}
