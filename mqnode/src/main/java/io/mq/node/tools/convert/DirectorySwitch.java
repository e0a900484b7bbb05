package io.mq.node.tools.convert;

import io.mq.node.replica.identity.Origin;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Replaces the files of one data directory, so that a crash at any point loses nothing:
 *
 * <ol>
 *   <li>The new files are written to {@code converting/}.
 *   <li>The old ones move to {@code layout-1/}, except for {@code identity}, which is copied.
 *   <li>{@code layout-1/converted} is written. It names the log that the new files were made from.
 *   <li>The new files move up, {@code identity} last.
 * </ol>
 *
 * <p>The last rename is the commit. Before it, this version refuses the directory because of its
 * old identity, the old version refuses it from step 2 on because {@code origin} moves first, and
 * {@link #rollBack} restores it. The caller holds the lock of the directory.
 */
final class DirectorySwitch {

  private static final String IDENTITY = "identity";

  private final Path directory;
  private final Path staging;
  private final Path old;
  private final Path source;
  private final Runnable beforeChange;

  /** Calls {@code beforeChange} before each step, so that tests can crash there. */
  DirectorySwitch(Path directory, Runnable beforeChange) {
    this.directory = directory;
    this.staging = directory.resolve("converting");
    this.old = directory.resolve(DataLayout.OLD_FILES);
    this.source = directory.resolve(DataLayout.CONVERTED);
    this.beforeChange = beforeChange;
  }

  Path directory() {
    return directory;
  }

  /** Returns where the new files are written. */
  Path staging() {
    return staging;
  }

  /** Returns where the old files are. */
  Path oldFiles() {
    return isConverted() ? old : directory;
  }

  boolean isConverted() {
    OptionalInt layout = DataLayout.of(directory);
    return layout.isPresent()
        ? layout.getAsInt() != DataLayout.FIRST
        : Files.exists(old) && !Files.exists(staging.resolve(IDENTITY));
  }

  /** Returns the name of the log that was converted; empty if the old files are gone. */
  Optional<String> source() throws IOException {
    return Files.exists(source) ? Optional.of(Files.readString(source)) : Optional.empty();
  }

  /** Undoes an interrupted switch, and deletes the new files that are not in use. */
  void rollBack() throws IOException {
    if (!isConverted() && Files.exists(old)) {
      if (!Files.exists(staging.resolve(IDENTITY))) {
        throw new IOException(
            old + " is left from an earlier conversion; move it elsewhere or delete it");
      }
      if (Files.exists(source)) {
        for (String name : names(directory)) {
          if (name.matches("(origin|peers)(-copy)?|log-end|(segment|snapshot|kept)-[0-9]+\\..*")) {
            delete(directory.resolve(name));
          }
        }
        delete(source);
      }
      delete(old.resolve(IDENTITY));
      for (String name : originFirst(new OldDisk(old).list()).reversed()) {
        move(old.resolve(name), directory.resolve(name));
      }
      deleteFolder(old);
    }
    deleteFolder(staging);
  }

  /** Carries out steps 2 to 4. */
  void commit(String convertedLog) throws IOException {
    beforeChange.run();
    Files.createDirectory(old);
    AtomicFile.force(directory);
    for (String name : originFirst(new OldDisk(directory).list())) {
      if (name.equals(IDENTITY)) {
        write(old.resolve(name), Files.readAllBytes(directory.resolve(name)));
      } else {
        move(directory.resolve(name), old.resolve(name));
      }
    }
    write(source, convertedLog.getBytes(StandardCharsets.UTF_8));
    for (String name : names(staging)) {
      if (!name.equals(IDENTITY)) {
        move(staging.resolve(name), directory.resolve(name));
      }
    }
    move(staging.resolve(IDENTITY), directory.resolve(IDENTITY));
    deleteFolder(staging);
  }

  private static List<String> originFirst(List<String> names) {
    return names.stream().sorted(Comparator.comparing(name -> !name.equals(Origin.FILE))).toList();
  }

  /** Leaves out the lock. */
  private static List<String> names(Path folder) throws IOException {
    return FileDisk.openReadOnly(folder).list();
  }

  private void write(Path file, byte[] content) throws IOException {
    beforeChange.run();
    Files.write(file, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    AtomicFile.force(file.getParent());
  }

  private void move(Path from, Path to) throws IOException {
    beforeChange.run();
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    AtomicFile.force(to.getParent());
    AtomicFile.force(from.getParent());
  }

  private void delete(Path file) throws IOException {
    beforeChange.run();
    Files.deleteIfExists(file);
    AtomicFile.force(file.getParent());
  }

  private void deleteFolder(Path folder) throws IOException {
    if (Files.exists(folder)) {
      for (String name : names(folder)) {
        delete(folder.resolve(name));
      }
      delete(folder.resolve("lock"));
      delete(folder);
    }
  }
}
