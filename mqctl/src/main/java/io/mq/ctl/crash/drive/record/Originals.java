package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Times;
import io.mq.ctl.crash.plan.Roots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * The user's real files, which stand in for the contents of {@link Inode.Unread}. So a large folder
 * takes memory only for what the command touches.
 */
public final class Originals {

  /** The files that changed last are read at once, because they may well change during the test. */
  private static final int READ_FILES = 500;

  private static final long READ_BYTES = 4 << 20;

  /** One instance, so that unread files with the same origin are equal. */
  public static final Inode.Unread.Source SOURCE = file -> FolderReader.contents(of(file));

  private Originals() {}

  /** Returns what the real folders hold, with most files of a large one unread. */
  public static Folder survey(Roots roots) throws IOException {
    Folder folder = new FolderReader(roots, Folder.empty(), true).folder();
    Map<Integer, Inode.Unread> files = new HashMap<>();
    for (Entry entry : folder.entries()) {
      if (entry.inode() instanceof Inode.Unread file) {
        files.put(entry.number(), file);
      }
    }
    int count = 0;
    long bytes = 0;
    for (int number :
        files.keySet().stream()
            .sorted(Comparator.comparing((Integer each) -> files.get(each).modified()).reversed())
            .toList()) {
      Inode.Unread file = files.get(number);
      if (count < READ_FILES && bytes + file.size() <= READ_BYTES) {
        count++;
        bytes += file.size();
        folder = withContents(folder, number, FolderReader.contents(Path.of(file.origin())));
      }
    }
    return folder;
  }

  /** Returns a folder in which an unread file has been read. */
  static Folder withContents(Folder folder, int number, Bytes contents) {
    Inode.Unread unread = (Inode.Unread) folder.inode(number);
    Inode file = new Inode.File(contents, unread.mode());
    FileTime accessed = folder.times(number).orElseThrow().accessed();
    return folder.with(number, file).withTimes(number, Times.of(file, accessed, unread.modified()));
  }

  /** Returns true if a file has the contents of an unread one. */
  static boolean isCopy(Path path, BasicFileAttributes real, Inode.Unread file) throws IOException {
    return real.isRegularFile()
        && real.size() == file.size()
        && (real.lastModifiedTime().equals(file.modified()) || Files.mismatch(path, of(file)) < 0);
  }

  /**
   * Returns the real file.
   *
   * @throws IOException if it is no longer what it was
   */
  public static Path of(Inode.Unread file) throws IOException {
    if (!isUnchanged(file)) {
      throw new IOException(
          file.origin()
              + " changed during the test; stop what writes to it, or test a copy of the folder");
    }
    return Path.of(file.origin());
  }

  /** Returns true if the real file is still what it was. */
  public static boolean isUnchanged(Inode.Unread file) throws IOException {
    try {
      BasicFileAttributes real = FolderReader.attributes(Path.of(file.origin()));
      return real.size() == file.size() && real.lastModifiedTime().equals(file.modified());
    } catch (NoSuchFileException e) {
      return false;
    }
  }
}
