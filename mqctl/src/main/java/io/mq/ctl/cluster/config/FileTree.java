package io.mq.ctl.cluster.config;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a copy of a file or folder holds. Links are followed, because a node would change the user's
 * files through one. What cannot be read is left out, as are sockets, pipes and devices.
 *
 * @param entries by their paths from the top, each folder before its contents
 */
public record FileTree(SortedMap<Path, BasicFileAttributes> entries, long bytes) {

  /** The limits of a copy, in words. */
  public static final String LIMITS = "2 GiB or 200,000 files";

  private static final long MAX_BYTES = 2L << 30;
  private static final int MAX_ENTRIES = 200_000;

  /**
   * Lists a file or folder; empty if it is beyond the limits.
   *
   * @param skipped real paths of folders to leave out
   */
  public static Optional<FileTree> of(Path top, Collection<Path> skipped) throws IOException {
    return of(top, skipped, MAX_BYTES, MAX_ENTRIES);
  }

  static Optional<FileTree> of(Path top, Collection<Path> skipped, long maxBytes, int maxEntries)
      throws IOException {
    var walk =
        new SimpleFileVisitor<Path>() {
          final SortedMap<Path, BasicFileAttributes> entries = new TreeMap<>();
          long bytes;

          boolean fits() {
            return bytes <= maxBytes && entries.size() <= maxEntries;
          }

          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            return !skipped.isEmpty() && skipped.contains(folder.toRealPath())
                ? FileVisitResult.SKIP_SUBTREE
                : visitFile(folder, attributes);
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isDirectory()
                || (attributes.isRegularFile() && Files.isReadable(file))) {
              entries.put(top.relativize(file), attributes);
              bytes += attributes.isDirectory() ? 0 : attributes.size();
            }
            return fits() ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE;
          }
        };
    Files.walkFileTree(top, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, walk);
    return Optional.of(new FileTree(walk.entries, walk.bytes)).filter(_ -> walk.fits());
  }
}
