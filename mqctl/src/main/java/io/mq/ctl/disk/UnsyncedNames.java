package io.mq.ctl.disk;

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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
  private record Directory(PinnedFile pin, SortedMap<Path, Optional<PinnedFile>> before) {}

  private final DataFolder folder;
  private final Consumer<String> unmodelled;
  private final Map<Object, Directory> directories = new LinkedHashMap<>();

  /** The directories whose changes were given up at the limit, until they are synced. */
  private final Set<Object> overflowed = new HashSet<>();

  private int count;

  /** Follows the directories in and below a folder. */
  UnsyncedNames(DataFolder folder, Consumer<String> unmodelled) {
    this.folder = folder;
    this.unmodelled = unmodelled;
  }

  /** Returns true if a name is in a directory of the data folder. */
  boolean follows(Path name) {
    return folder.containsDirectory(name.getParent());
  }

  /**
   * Saves what one name, or the two names of a rename, stand for.
   *
   * @return what to do if the call succeeds, in case it cannot be undone
   */
  Optional<Runnable> beforeChange(List<Path> names) throws IOException {
    if (names.stream().noneMatch(this::follows)) {
      return Optional.empty();
    }
    if (count >= MAX_NAMES) {
      return Optional.of(this::overflow);
    }
    boolean canBeUndone =
        names.size() == 1
            || (!Files.isDirectory(names.getLast(), NOFOLLOW_LINKS)
                && Files.isSameFile(names.getFirst().getParent(), names.getLast().getParent()));
    for (Path name : names) {
      canBeUndone = canBeUndone && save(name);
    }
    return canBeUndone ? Optional.empty() : Optional.of(this::clear);
  }

  private void overflow() {
    List<Object> keys = List.copyOf(directories.keySet());
    keys.forEach(this::synced);
    overflowed.addAll(keys);
    if (overflowed.size() > MAX_NAMES) {
      reportOverflow();
      overflowed.clear();
    }
  }

  private void reportOverflow() {
    unmodelled.accept("it has more than " + MAX_NAMES + " unsynced names in directories");
  }

  private boolean save(Path name) throws IOException {
    Object key = Files.readAttributes(name.getParent(), BasicFileAttributes.class).fileKey();
    Directory directory = directories.get(key);
    if (directory == null) {
      directory = new Directory(new PinnedFile(name.getParent()), new TreeMap<>());
      directories.put(key, directory);
    }
    Path last = name.getFileName();
    if (name.endsWith(".") || name.endsWith("..") || directory.before().containsKey(last)) {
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
    overflowed.remove(key);
    Directory directory = directories.remove(key);
    if (directory != null) {
      count -= directory.before().size();
      directory.before().values().forEach(file -> file.ifPresent(PinnedFile::close));
      directory.pin().close();
    }
  }

  /** Counts all names as synced. */
  void clear() {
    overflowed.clear();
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
      Map<Object, SortedSet<Path>> names = folder.names();
      if (overflowed.stream().anyMatch(names::containsKey)) {
        reportOverflow();
      }
      for (Map.Entry<Object, Directory> each : directories.entrySet()) {
        Directory directory = each.getValue();
        // It may have gone with a directory above it.
        if (directory.pin().links() > 0
            && names.containsKey(each.getKey())
            && isLost.getAsBoolean()) {
          for (Path name : undo(directory.pin().path(), directory.before())) {
            undone.add(names.get(each.getKey()).first().resolve(name).toString());
          }
        }
      }
    } finally {
      clear();
    }
    return undone;
  }

  private static List<Path> undo(Path directory, Map<Path, Optional<PinnedFile>> before)
      throws IOException {
    List<Path> undone = new ArrayList<>();
    // Files may have swapped names, so all of them step aside before any comes back.
    Path aside = Files.createDirectory(directory.resolve(".power-loss-" + UUID.randomUUID()));
    Map<Object, Path> present = new HashMap<>();
    Map<Path, PinnedFile> missing = new TreeMap<>();
    for (Map.Entry<Path, Optional<PinnedFile>> entry : before.entrySet()) {
      Path name = directory.resolve(entry.getKey());
      Optional<Object> now = attributes(name).map(BasicFileAttributes::fileKey);
      PinnedFile old = entry.getValue().orElse(null);
      if (!now.equals(old == null ? Optional.empty() : Optional.of(old.key()))) {
        undone.add(entry.getKey());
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
    return undone;
  }

  private static Optional<BasicFileAttributes> attributes(Path name) throws IOException {
    try {
      return Optional.of(Files.readAttributes(name, BasicFileAttributes.class, NOFOLLOW_LINKS));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
