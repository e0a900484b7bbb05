package io.mq.ctl.os.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Stream;

/** One call that creates, removes or renames a name, with what it takes to undo it. */
final class NameChange implements AutoCloseable {

  private static final int USER = Linux.call("geteuid");

  /** A name in a directory. The keys and the file are null if it stands for nothing. */
  private static final class Name {
    PinnedFile directory;
    Object directoryKey;
    Path last;
    PinnedFile file;
    Object before;
    Object after;

    Path path() {
      return directory.path().resolve(last);
    }
  }

  /** One name, or the old and the new name of a rename. */
  private final List<Name> names = new ArrayList<>();

  private NameChange() {}

  /** Saves what the names stand for before the call runs; empty if it could not be undone. */
  static Optional<NameChange> before(List<Path> paths) throws IOException {
    for (Path path : paths) {
      if (!canRestore(path, paths.size() == 1 || path.equals(paths.getLast()))) {
        return Optional.empty();
      }
    }
    NameChange change = new NameChange();
    try {
      for (Path path : paths) {
        Name name = new Name();
        name.directory = new PinnedFile(path.getParent());
        change.names.add(name);
        name.directoryKey = name.directory.key();
        name.last = path.getFileName();
        name.before = key(path);
        name.file = name.before == null ? null : new PinnedFile(path);
      }
    } catch (IOException e) {
      change.close();
      throw e;
    }
    return Optional.of(change);
  }

  /** A file that loses its name comes back as a copy, which must not differ in its owner. */
  private static boolean canRestore(Path path, boolean mayBeDeleted) throws IOException {
    if (path.endsWith(".") || path.endsWith("..") || !Files.isWritable(path.getParent())) {
      return false;
    }
    if (key(path) == null) {
      return true;
    }
    return mayBeDeleted
        ? Files.isRegularFile(path, NOFOLLOW_LINKS)
            && Files.isReadable(path)
            && (USER == 0 || Files.getAttribute(path, "unix:uid").equals(USER))
        : Files.isRegularFile(path, NOFOLLOW_LINKS) || Files.isDirectory(path, NOFOLLOW_LINKS);
  }

  /** Notes what the names stand for after the call, and returns true if that is different. */
  boolean after() throws IOException {
    for (Name name : names) {
      name.after = key(name.path());
    }
    return names.stream().anyMatch(name -> !Objects.equals(name.before, name.after));
  }

  /** Returns the file that the call has made. One with contents has only been given a name. */
  Optional<Object> created() {
    Name name = names.getFirst();
    try {
      return names.size() == 1 && name.after != null && Files.size(name.path()) == 0
          ? Optional.of(name.after)
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of(name.after); // Another thread has renamed or removed it.
    }
  }

  Set<Object> directories() {
    return new HashSet<>(names.stream().map(name -> name.directoryKey).toList());
  }

  /** Returns the directories, and the files that the names are known to stand for. */
  Set<Object> keys() {
    Set<Object> keys = directories();
    for (Name name : names) {
      Stream.of(name.before, name.after).filter(Objects::nonNull).forEach(keys::add);
    }
    return keys;
  }

  boolean sharesNameWith(NameChange other) {
    return names.stream()
        .anyMatch(one ->
            other.names.stream()
                .anyMatch(
                    two -> one.directoryKey.equals(two.directoryKey) && one.last.equals(two.last)));
  }

  /**
   * Undoes the change, and returns its names. Does nothing if a process outside the node has
   * changed one of them since, or has moved their directory out of the data folder.
   *
   * @param paths the names in the data folder, by their keys
   * @param copies the keys of the copies that stand for deleted files; is added to
   */
  List<String> undo(Map<Object, SortedSet<Path>> paths, Map<Object, Object> copies)
      throws IOException {
    for (Name name : names) {
      if (!paths.containsKey(name.directoryKey)) {
        return List.of();
      }
      Object now = key(name.path());
      if (!Objects.equals(now, name.after)
          && (now == null || !now.equals(copies.get(name.after)))) {
        return List.of();
      }
    }
    Name source = names.getFirst();
    Name target = names.getLast();
    if (names.size() == 2 && source.after != null) { // RENAME_EXCHANGE
      Path aside = source.directory.path().resolve(".power-loss-" + UUID.randomUUID());
      Files.move(source.path(), aside);
      Files.move(target.path(), source.path());
      Files.move(aside, target.path());
    } else {
      if (names.size() == 2) {
        Files.move(target.path(), source.path());
      } else if (target.after != null) {
        delete(target.path());
      }
      if (target.file != null) {
        // Linux cannot give a deleted file a name again.
        Files.copy(target.file.path(), target.path(), StandardCopyOption.COPY_ATTRIBUTES);
        copies.put(target.before, key(target.path()));
      }
    }
    return names.stream()
        .map(name -> paths.get(name.directoryKey).first().resolve(name.last).toString())
        .toList();
  }

  private static void delete(Path name) throws IOException {
    try (Stream<Path> all = Files.walk(name)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Returns the device and inode that a name stands for, or null. */
  private static Object key(Path name) throws IOException {
    try {
      return Files.readAttributes(name, BasicFileAttributes.class, NOFOLLOW_LINKS).fileKey();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
  public void close() {
    for (Name name : names) {
      name.directory.close();
      if (name.file != null) {
        name.file.close();
      }
    }
  }
}
