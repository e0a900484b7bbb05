package io.mq.ctl.cluster.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Copies a file or folder of the user, so that a node cannot change the original. */
public final class FileCopy extends SimpleFileVisitor<Path> {

  private static final long MAX_BYTES = 2L << 30;
  private static final long MAX_FILES = 200_000;

  private final Path source;
  private final Path target;
  private final Path holder;
  private final long maxBytes;
  private final String ifTooLarge;
  private long bytes;
  private long files;

  private FileCopy(Path source, Path target, long maxBytes, String ifTooLarge) throws IOException {
    this.maxBytes = maxBytes;
    this.ifTooLarge = ifTooLarge;
    this.source = source;
    this.target = target;
    holder = target.getParent().toRealPath();
  }

  /**
   * Copies a file or folder to a new name, and leaves what it has copied if it fails.
   *
   * @throws ClusterException if that holds more than so many bytes, or too many files
   */
  public static void copy(Path source, Path target, long maxBytes) throws IOException {
    String ifTooLarge =
        "%s holds more than %d MiB or %d files.".formatted(source, maxBytes >> 20, MAX_FILES);
    Files.walkFileTree(source, new FileCopy(source, target, maxBytes, ifTooLarge));
  }

  /** Copies a file or folder unless the copy exists. A missing source is an empty folder. */
  static void once(Path source, Path target) throws IOException {
    if (Files.exists(target, NOFOLLOW_LINKS)) {
      return;
    }
    // An interrupted copy must not be taken for a whole one.
    Path draft = Files.createTempDirectory(Files.createDirectories(target.getParent()), "draft");
    Path copy = draft.resolve("copy");
    if (Files.exists(source)) {
      try {
        Path real = source.toRealPath();
        Files.walkFileTree(
            real,
            new FileCopy(
                real,
                copy,
                MAX_BYTES,
                ("a bind mount is copied, and %s holds more than %d GiB or %d files; mount a"
                        + " smaller folder, or put it into the image.")
                    .formatted(real, MAX_BYTES >> 30, MAX_FILES)));
      } catch (AccessDeniedException e) {
        throw ClusterException.failed(
            "cannot copy %s for a bind mount, because %s cannot be read; use a named volume."
                .formatted(source, e.getFile()));
      }
    } else {
      Files.setPosixFilePermissions(
          Files.createDirectory(copy), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Files.move(copy, target);
    Files.delete(draft);
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
      throws IOException {
    if (folder.equals(holder)) {
      return FileVisitResult.SKIP_SUBTREE; // The source holds the cluster's folder.
    }
    visitFile(folder, attributes);
    // The copy of a read-only folder must take its files, and be deleted in the end.
    var _ = target.resolve(source.relativize(folder)).toFile().setWritable(true);
    return FileVisitResult.CONTINUE;
  }

  /** Copies a link as a link, and leaves out sockets, pipes and devices. */
  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    bytes += attributes.isRegularFile() ? attributes.size() : 0;
    if (bytes > maxBytes || ++files > MAX_FILES) {
      throw ClusterException.usage(ifTooLarge);
    }
    if (!attributes.isOther()) {
      Files.copy(file, target.resolve(source.relativize(file)), COPY_ATTRIBUTES, NOFOLLOW_LINKS);
    }
    return FileVisitResult.CONTINUE;
  }
}
