package io.mq.ctl.chaos.drive.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that a node had at some time. One of them is usually replaced or removed after a
 * snapshot.
 */
final class DataFiles {
  private static final int MAX_ENTRIES = 200;

  private final Map<Path, Object> inodes = new HashMap<>();

  DataFiles(Path folder) {
    try (Stream<Path> paths = Files.walk(folder)) {
      paths.limit(MAX_ENTRIES).forEach(path -> inode(path).ifPresent(it -> inodes.put(path, it)));
    } catch (IOException | UncheckedIOException e) {
      // The node changes its folder meanwhile. The files that were seen so far will do.
    }
  }

  boolean hasReplacedOne() {
    return inodes.entrySet().stream()
        .anyMatch(it -> !inode(it.getKey()).equals(Optional.of(it.getValue())));
  }

  private static Optional<Object> inode(Path file) {
    try {
      return Optional.ofNullable(
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
              .fileKey());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
