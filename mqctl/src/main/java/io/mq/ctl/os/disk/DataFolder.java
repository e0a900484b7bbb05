package io.mq.ctl.os.disk;

import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tells which files belong to a node's data folder. It compares devices and inodes, because the
 * program may see the folder at another path than the supervisor does.
 */
final class DataFolder {

  /** The file that {@code container.sh} puts among the volumes when it has created them. */
  private static final String OF_CONTAINER = ".container-created";

  private final Path path;
  private final Consumer<String> unmodelled;

  DataFolder(Path path, Consumer<String> unmodelled) throws IOException {
    this.path = path.toRealPath();
    this.unmodelled = unmodelled;
  }

  Path path() {
    return path;
  }

  /** Returns true if a file is on the folder's device, so that it could be moved into it. */
  boolean sharesDevice(Path file) throws IOException {
    return Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(path, "unix:dev"));
  }

  /** Returns true if the name by which a caller has reached a file is in the folder. */
  boolean contains(Caller caller, Target file) throws IOException {
    if (Files.isDirectory(file.path())) {
      return containsDirectory(file.path());
    }
    if (!Files.isSymbolicLink(file.path())) {
      return containsDirectory(file.path().getParent());
    }
    // /proc shows the name as in the caller's mount namespace, but ignores a mere chroot.
    Path directory = Files.readSymbolicLink(file.path()).getParent();
    if (directory == null) {
      return false;
    }
    Path inCaller = caller.inRoot(directory);
    return containsDirectory(Files.exists(inCaller) ? inCaller : directory);
  }

  /** Returns a path of the caller as seen from the folder or its volume, if it lies there. */
  Optional<Path> relative(Caller caller, Path name) throws IOException {
    Set<Object> wanted = roots();
    for (Path at = name; at != null; at = at.getParent()) {
      Path here = at;
      if (keyIfAny(caller.inRoot(at))
          .or(() -> keyIfAny(here))
          .filter(wanted::contains)
          .isPresent()) {
        return Optional.of(at.relativize(name));
      }
    }
    return Optional.empty();
  }

  /** Returns true for the folder itself and the directories below it. */
  boolean containsDirectory(Path directory) {
    try {
      Set<Object> wanted = roots();
      Object below = null;
      for (Path at = directory; ; at = at.resolve("..")) {
        Object key = key(at);
        if (wanted.contains(key) || key.equals(below)) {
          return wanted.contains(key);
        }
        below = key;
      }
    } catch (IOException e) {
      // Directories in the data folder exist and can be searched, so this one is elsewhere.
      return false;
    }
  }

  /**
   * Returns the keys of the folder and of the volumes that podman keeps in it. A container has each
   * volume mounted by itself, so that {@code ..} leads from there to its own files.
   */
  private Set<Object> roots() throws IOException {
    Set<Object> keys = new HashSet<>(Set.of(key(path)));
    Path volumes = path.resolve("volumes");
    if (Files.exists(volumes.resolve(OF_CONTAINER))) {
      try (DirectoryStream<Path> all = Files.newDirectoryStream(volumes)) {
        for (Path volume : all) {
          if (Files.isDirectory(volume.resolve("_data"), LinkOption.NOFOLLOW_LINKS)) {
            keys.add(key(volume.resolve("_data")));
          }
        }
      }
    }
    return keys;
  }

  private static Object key(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private static Optional<Object> keyIfAny(Path file) {
    try {
      return Optional.of(key(file));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the relative names of all files and directories, by their keys. */
  Map<Object, SortedSet<Path>> names() throws IOException {
    Map<Object, SortedSet<Path>> names = new HashMap<>();
    Files.walkFileTree(
        path,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path file, BasicFileAttributes attributes) {
            return visitFile(file, attributes);
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            names
                .computeIfAbsent(attributes.fileKey(), _ -> new TreeSet<>())
                .add(path.relativize(file));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            if (!(e instanceof NoSuchFileException)) {
              unmodelled.accept("`" + path.relativize(file) + "` cannot be read");
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return names;
  }
}
