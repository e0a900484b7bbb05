package io.mq.ctl.power;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The names that have changed in directories since these were last synced, and what each of them
 * stood for before. A directory loses all of these changes or none.
 *
 * <p>Some changes cannot be undone in one directory alone without losing more than a file system
 * would: a rename from one directory to another, and the removal of a directory or of a special
 * file. They count as a commit of the journal, which syncs all names. Not thread-safe.
 */
final class UnsyncedNames {

  static final int MAX_NAMES = 2048;

  /** An empty value says that the name did not exist. */
  private record Directory(PinnedFile pin, SortedMap<String, Optional<PinnedFile>> before) {}

  private final Path folder;
  private final Map<Object, Directory> directories = new LinkedHashMap<>();
  private int count;

  /** Follows the directories in and below a folder, which is given as a real path. */
  UnsyncedNames(Path folder) {
    this.folder = folder;
  }

  /** Saves what one name, or the two names of a rename, stand for. */
  void beforeChange(List<Path> paths) throws IOException {
    List<Path> names = new ArrayList<>();
    for (Path path : paths) {
      if (!Files.isDirectory(path.getParent())) {
        return; // The call will fail.
      }
      names.add(path.getParent().toRealPath().resolve(path.getFileName()));
    }
    if (names.stream().noneMatch(name -> name.getParent().startsWith(folder))) {
      return;
    }
    boolean replacesDirectory =
        names.size() == 2 && Files.isDirectory(names.getLast(), NOFOLLOW_LINKS);
    if (count >= MAX_NAMES
        || replacesDirectory
        || !names.getFirst().getParent().equals(names.getLast().getParent())) {
      clear();
      return;
    }
    for (Path name : names) {
      if (!save(name)) {
        clear();
        return;
      }
    }
  }

  void beforeRemovalOfDirectory(Path path) throws IOException {
    if (Files.isDirectory(path) && path.toRealPath().startsWith(folder)) {
      clear();
    }
  }

  private boolean save(Path name) throws IOException {
    Object key = attributes(name.getParent()).orElseThrow().fileKey();
    Directory directory = directories.get(key);
    if (directory == null) {
      directory = new Directory(new PinnedFile(name.getParent()), new TreeMap<>());
      directories.put(key, directory);
    }
    String last = name.getFileName().toString();
    if (last.equals(".") || last.equals("..") || directory.before().containsKey(last)) {
      return true;
    }
    Optional<BasicFileAttributes> file = attributes(name);
    if (file.isPresent()
        && (file.get().isOther() || file.get().isSymbolicLink() || !Files.isReadable(name))) {
      return false;
    }
    directory
        .before()
        .put(last, file.isEmpty() ? Optional.empty() : Optional.of(new PinnedFile(name)));
    count++;
    return true;
  }

  /** Counts the names of a directory as synced; does nothing for other files. */
  void synced(Object key) {
    Directory directory = directories.remove(key);
    if (directory != null) {
      count -= directory.before().size();
      directory.before().values().forEach(file -> file.ifPresent(PinnedFile::close));
      directory.pin().close();
    }
  }

  /** Counts all names as synced. */
  void clear() {
    List.copyOf(directories.keySet()).forEach(this::synced);
  }

  /**
   * Undoes the changes, and returns the names that were affected.
   *
   * @param isLost decides for each directory
   */
  List<String> lose(BooleanSupplier isLost) throws IOException {
    List<String> undone = new ArrayList<>();
    try {
      for (Directory directory : directories.values()) {
        // It may have gone with a directory above it.
        if (directory.pin().links() > 0
            && directory.pin().name().startsWith(folder)
            && isLost.getAsBoolean()) {
          undo(directory.pin().name(), directory.before(), undone);
        }
      }
    } finally {
      clear();
    }
    return undone;
  }

  private void undo(Path directory, Map<String, Optional<PinnedFile>> before, List<String> undone)
      throws IOException {
    // Files may have swapped names, so all of them step aside before any comes back.
    Path aside = Files.createDirectory(directory.resolve(".power-loss-" + UUID.randomUUID()));
    Map<Object, Path> present = new HashMap<>();
    Map<Path, PinnedFile> missing = new TreeMap<>();
    for (Map.Entry<String, Optional<PinnedFile>> entry : before.entrySet()) {
      Path name = directory.resolve(entry.getKey());
      Optional<Object> now = attributes(name).map(BasicFileAttributes::fileKey);
      PinnedFile old = entry.getValue().orElse(null);
      if (!now.equals(old == null ? Optional.empty() : Optional.of(old.key()))) {
        undone.add(folder.relativize(name).toString());
        if (now.isPresent()) {
          present.put(now.get(), Files.move(name, aside.resolve(entry.getKey())));
        }
        if (old != null) {
          missing.put(name, old);
        }
      }
    }
    for (Map.Entry<Path, PinnedFile> entry : missing.entrySet()) {
      Path renamed = present.remove(entry.getValue().key());
      if (renamed != null) {
        Files.move(renamed, entry.getKey());
      } else {
        // Linux cannot give a deleted file a name again.
        Files.copy(entry.getValue().path(), entry.getKey(), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    try (Stream<Path> dropped = Files.walk(aside)) {
      for (Path path : dropped.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private static Optional<BasicFileAttributes> attributes(Path name) throws IOException {
    try {
      return Optional.of(Files.readAttributes(name, BasicFileAttributes.class, NOFOLLOW_LINKS));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
