package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.plan.Roots;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Confirms that real folders hold what a model says. That is the usual case, and takes much less
 * than reading them into a new model.
 */
record FolderMatch(Folder folder, boolean trustsTimes, Map<Object, Integer> numbers) {

  /**
   * Returns the numbers of the inodes by their real device and inode, if all matches.
   *
   * @param trustsTimes whether a file with the right size and time has the right contents
   */
  static Optional<Map<Object, Integer>> of(Roots roots, Folder folder, boolean trustsTimes) {
    FolderMatch match = new FolderMatch(folder, trustsTimes, new HashMap<>());
    try {
      for (Roots.Root root : roots.all()) {
        int number = root.name().isEmpty() ? Folder.ROOT : folder.lookUp(Folder.ROOT, root.name());
        if (!match.matches(root.place(), number)) {
          return Optional.empty();
        }
      }
      return Optional.of(match.numbers);
    } catch (IOException e) {
      return Optional.empty(); // Reading the folder says what is wrong.
    }
  }

  private boolean matches(Path path, int number) throws IOException {
    BasicFileAttributes real = FolderReader.attributes(path);
    if (number == Folder.NONE
        || (trustsTimes && folder.times(number).isEmpty())
        || numbers.computeIfAbsent(real.fileKey(), _ -> number) != number) {
      return false;
    }
    return switch (folder.inode(number)) {
      case Inode.Unread file -> Originals.isCopy(path, real, file);
      case Inode.Symlink link -> link.equals(FolderReader.withoutContents(path, real));
      case Inode.Directory directory ->
          real.isDirectory()
              && FolderReader.mode(path) == directory.mode()
              && hasEntries(path, number, directory);
      case Inode.File file ->
          real.isRegularFile()
              && real.size() == file.bytes().size()
              && (trustsTimes
                  ? real.lastModifiedTime().equals(folder.times(number).get().modified(file))
                  : FolderReader.mode(path) == file.mode()
                      && FolderReader.contents(path).equals(file.bytes()));
    };
  }

  private boolean hasEntries(Path path, int number, Inode.Directory directory) throws IOException {
    int count = 0;
    try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
      for (Path child : children) {
        if (!matches(child, folder.lookUp(number, FolderReader.text(child.getFileName())))) {
          return false;
        }
        count++;
      }
    }
    return count == directory.size();
  }
}
