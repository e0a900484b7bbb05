package io.mq.node.server.pod;

import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * The volume of a pod. Thread-safe.
 *
 * <pre>
 * volume-id     random; written when the volume is first used
 * pending.json  the {@link PodName} of a node that has not run yet
 * name.json     the same, renamed when the data directory is complete
 * backup-ID     the backup from which the cluster with that id starts, until node/ has its data
 * node/         the data directory
 * </pre>
 */
public final class Volume {

  private static final String ID = "volume-id";
  private static final String PENDING = "pending.json";
  private static final String NAME = "name.json";
  private static final String BACKUP = "backup-";

  /** The id of a cluster that starts from a backup is a UUID, so it can be part of a file name. */
  static final String BACKUP_ID = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private final Path root;
  private final String id;
  private Optional<PodName> name;

  private Volume(Path root, String id, Optional<PodName> name) {
    this.root = root;
    this.id = id;
    this.name = name;
  }

  /**
   * Opens a volume, which may be empty.
   *
   * @throws IOException if it is unusable, or has data but no name
   */
  public static Volume open(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new IOException("volume " + root + " is not a directory");
    }
    for (String file : new String[] {NAME, PENDING}) {
      if (Files.exists(root.resolve(file))) {
        PodName name = read(root.resolve(file));
        return new Volume(root, name.volume(), Optional.of(name));
      }
    }
    if (Files.exists(root.resolve("node"))) {
      throw unreadable(root.resolve(NAME), "it does not exist");
    }
    if (!Files.exists(root.resolve(ID))) {
      write(root.resolve(ID), UUID.randomUUID().toString());
    }
    return new Volume(root, Files.readString(root.resolve(ID)), Optional.empty());
  }

  private static PodName read(Path file) throws IOException {
    try {
      return WaitingPod.parseName(Json.parse(Files.readString(file)));
    } catch (IOException e) {
      throw unreadable(file, e.getMessage());
    }
  }

  private static IOException unreadable(Path file, String reason) {
    return new IOException(
        "cannot read the name of this pod's node from %s: %s; replace the node with mqctl node rejoin"
            .formatted(file, reason));
  }

  /** Returns the random id of the volume. */
  public String id() {
    return id;
  }

  /** Returns the data directory. */
  public Path data() {
    return root.resolve("node");
  }

  /** Returns the name of the node; empty if the volume is empty. */
  public synchronized Optional<PodName> name() {
    return name;
  }

  /** Durably takes a name. Returns false if it is for another volume, or this one has another. */
  synchronized boolean take(PodName given) throws IOException {
    if (name.isEmpty() && given.volume().equals(id)) {
      write(root.resolve(PENDING), Json.write(Json.fields(given)));
      name = Optional.of(given);
    }
    return name.equals(Optional.of(given));
  }

  /**
   * Durably stores a part of the backup from which a new cluster starts. A part at offset 0
   * discards all earlier ones. Returns false if the volume has a name, or the part does not follow
   * the others.
   */
  synchronized boolean store(String clusterId, long offset, byte[] part) throws IOException {
    Path file = root.resolve(BACKUP + clusterId);
    if (name.isPresent() || (offset > 0 && offset != file.toFile().length())) {
      return false;
    }
    if (offset == 0) {
      deleteBackups();
    }
    Files.write(file, part, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    AtomicFile.force(file);
    AtomicFile.force(root);
    return true;
  }

  /** Returns the backup from which the cluster of this volume's node starts, if it has one. */
  public synchronized Optional<Path> backup() {
    return name.filter(own -> !own.founders().isEmpty() && own.clusterId().matches(BACKUP_ID))
        .map(own -> root.resolve(BACKUP + own.clusterId()))
        .filter(Files::exists);
  }

  /** Deletes the backups that were sent to this volume. */
  public void deleteBackups() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root, BACKUP + "*")) {
      for (Path file : files) {
        if (file.getFileName().toString().matches(BACKUP + BACKUP_ID)) {
          Files.delete(file);
        }
      }
    }
  }

  /** Returns true if the node may have run, so that it must not start without its data. */
  public boolean isComplete() {
    return Files.exists(root.resolve(NAME));
  }

  /** Durably records that the data directory exists. The node may run from now on. */
  public void complete() throws IOException {
    new AtomicFile(root.resolve(NAME), root.resolve(PENDING)).commit();
  }

  private static void write(Path file, String text) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      Files.writeString(temporary, text);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "cannot write to volume %s: permission denied; it must be writable for the pod's group"
              .formatted(file.getParent()),
          e);
    }
    new AtomicFile(file, temporary).commit();
  }
}
