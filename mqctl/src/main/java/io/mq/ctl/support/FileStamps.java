package io.mq.ctl.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Walks and stamps the files of a user, so that a later call can notice that they have changed. */
public final class FileStamps {

  /** Each caller stops at so many files. */
  public static final int MAX_FILES = 100_000;

  private FileStamps() {}

  /** Returns the size and the time of a file. Saved digests depend on this text. */
  public static String of(BasicFileAttributes file) {
    return file.size() + " " + file.lastModifiedTime();
  }

  /** Returns a short digest of a value's text, which is no secret. Saved digests depend on it. */
  public static String digest(Object value) {
    return UUID.nameUUIDFromBytes(value.toString().getBytes(StandardCharsets.UTF_8)).toString();
  }

  /**
   * Visits the files below a folder, and skips whatever cannot be read.
   *
   * @param enters is asked about each folder, also the first
   * @param visit takes a file, and returns false to end the walk
   */
  public static void walk(
      Path root,
      Predicate<Path> enters,
      BiPredicate<Path, BasicFileAttributes> visit,
      FileVisitOption... options)
      throws IOException {
    Files.walkFileTree(
        root,
        Set.of(options),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return enters.test(folder) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            return visit.test(file, attributes)
                ? FileVisitResult.CONTINUE
                : FileVisitResult.TERMINATE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException problem) {
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, IOException problem) {
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
