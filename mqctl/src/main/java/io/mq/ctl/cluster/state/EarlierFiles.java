package io.mq.ctl.cluster.state;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The record of the files that lay in a folder of the user when a node got it. A file is known by
 * its name, and by its inode in case the node renames it.
 */
final class EarlierFiles {

  private static final int MAX_FILES = 100_000;
  private static final String SEPARATOR = "\0";

  private EarlierFiles() {}

  /** Writes the record, unless the folder has too many files. */
  static void record(Path folder, Path record) throws IOException {
    Set<String> keys = new HashSet<>();
    Files.deleteIfExists(record);
    try {
      Files.walkFileTree(
          folder,
          new SimpleFileVisitor<>() {
            private int files;

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              if (++files > MAX_FILES) {
                throw new IOException("too many files");
              }
              keys.add(folder.relativize(file).toString());
              keys.add(inode(file));
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
              keys.add(folder.relativize(file).toString()); // Such as lost+found, with all in it.
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      return; // Without a record, no file counts as the node's.
    }
    ClusterFolder.writePrivately(record, String.join(SEPARATOR, keys));
  }

  /** Returns a test for the files in the folder that came later; empty without a record. */
  static Optional<Predicate<Path>> later(Path folder, Path record) throws IOException {
    if (!Files.exists(record)) {
      return Optional.empty();
    }
    Set<String> keys = Set.of(Files.readString(record).split(SEPARATOR, -1));
    return Optional.of(file -> {
      for (Path name = folder.relativize(file); name != null; name = name.getParent()) {
        if (keys.contains(name.toString())) {
          return false;
        }
      }
      try {
        return !keys.contains(inode(file));
      } catch (IOException e) {
        return false;
      }
    });
  }

  /** Begins with a slash, unlike any name. */
  private static String inode(Path file) throws IOException {
    return "/" + Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }
}
