package io.mq.ctl.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Operations on files that take care of permissions and symbolic links. */
public final class LocalFiles {

  public static final Set<PosixFilePermission> PRIVATE_FILE =
      PosixFilePermissions.fromString("rw-------");
  public static final Set<PosixFilePermission> PRIVATE_FOLDER =
      PosixFilePermissions.fromString("rwx------");

  private LocalFiles() {}

  public static void createPrivately(Path file) throws IOException {
    Files.createFile(file, PosixFilePermissions.asFileAttribute(PRIVATE_FILE));
  }

  public static void createPrivateFolder(Path path) throws IOException {
    Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PRIVATE_FOLDER));
  }

  /**
   * Writes a file of results that only its owner can read, because it may quote what programs
   * printed. A symbolic link in its place is replaced and not followed, because the folder may have
   * come from another user.
   */
  public static void writeResult(Path file, CharSequence text) throws IOException {
    if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
      Files.deleteIfExists(file);
    }
    createPrivately(file);
    Files.writeString(file, text);
  }

  /** Returns a path without symbolic links, or the path itself if it does not exist yet. */
  public static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path;
    }
  }

  /** Returns a path without symbolic links, although its end may not exist yet. */
  public static Path resolved(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    try {
      if (Files.exists(absolute)) {
        return absolute.toRealPath();
      }
    } catch (NoSuchFileException e) {
      // It has just been removed.
    }
    return resolved(absolute.getParent()).resolve(absolute.getFileName());
  }

  public static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  /** Deletes a file or directory if it exists. Follows no symbolic link. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      if (!Files.isReadable(root) || !Files.isWritable(root) || !Files.isExecutable(root)) {
        // Programs protect folders of their own, as Go does with its modules.
        Files.setPosixFilePermissions(root, PRIVATE_FOLDER);
      }
      for (Path entry : entries(root)) {
        deleteTree(entry);
      }
    }
    Files.deleteIfExists(root);
  }
}
