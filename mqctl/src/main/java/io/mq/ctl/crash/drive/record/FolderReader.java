package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Times;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a real folder into the model, and changes nothing. Sockets, pipes and devices are left out.
 */
public final class FolderReader {

  private static final int PERMISSION_BITS = 0xfff;
  private static final int CHUNK_BYTES = 1 << 16;
  private static final boolean IS_ROOT = Linux.call("geteuid") == 0;

  private final Map<Object, Integer> numbers = new HashMap<>();
  private final Map<Bytes, Bytes> shared = new HashMap<>();
  private final Map<String, Inode.Unread> unread = new HashMap<>();
  private final boolean isSurvey;
  private Folder folder = Folder.empty();
  private long bytes;
  private long readBytes;
  private int entries;

  /**
   * Reads a folder, or with {@code isSurvey} all but the contents of its files.
   *
   * @param similar a folder whose memory is shared for the files that are the same
   * @throws IOException with a sentence, if it is unreadable or beyond the limits
   */
  FolderReader(Roots roots, Folder similar, boolean isSurvey) throws IOException {
    this.isSurvey = isSurvey;
    for (Folder.Entry entry : similar.entries()) {
      if (entry.inode() instanceof Inode.File file) {
        shared.put(file.bytes(), file.bytes());
      } else if (entry.inode() instanceof Inode.Unread file) {
        unread.put(entry.path(), file);
      }
    }
    for (Roots.Root root : roots.all()) {
      try {
        if (root.name().isEmpty()) {
          add(root.place(), "", 0);
        } else {
          numbers.put(roots, Folder.ROOT); // No real directory stands for it.
          int added = add(root.place(), root.name(), 0);
          folder = folder.link(Folder.ROOT, root.name(), added);
        }
      } catch (AccessDeniedException e) {
        Path name = Path.of(root.name()).resolve(root.place().relativize(Path.of(e.getFile())));
        throw new IOException(name + " cannot be read", e);
      }
    }
  }

  /** Returns what the folders hold. */
  public static Folder read(Roots roots) throws IOException {
    return read(roots, Folder.empty());
  }

  /** Returns what the folders hold, and leaves unread what is unread in a similar one. */
  public static Folder read(Roots roots, Folder similar) throws IOException {
    return new FolderReader(roots, similar, false).folder();
  }

  Folder folder() {
    return folder;
  }

  /** Returns the numbers of the inodes, by their real device and inode. */
  Map<Object, Integer> numbers() {
    return numbers;
  }

  private int add(Path path, String name, int depth) throws IOException {
    BasicFileAttributes real = attributes(path);
    if (real.isOther()) {
      return Folder.NONE;
    }
    Limits.require(entries++, Limits.FOLDER_ENTRIES, "the folder has", "entries");
    Limits.require(depth, Limits.FOLDER_DEPTH, "the folder has", "levels");
    if (numbers.containsKey(real.fileKey())) {
      return numbers.get(real.fileKey());
    }
    int number = numbers.size();
    numbers.put(real.fileKey(), number);
    bytes += real.isRegularFile() ? real.size() : 0;
    Limits.require(bytes, Limits.FOLDER_BYTES, "the files of the folder have", "bytes");
    Inode inode = withoutContents(path, real);
    if (inode instanceof Inode.File file) {
      inode = file(path, name, real, file.mode());
    }
    folder = folder.with(number, inode);
    if (real.isDirectory()) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
        for (Path child : children) {
          String last = text(child.getFileName());
          int added = add(child, name.isEmpty() ? last : name + "/" + last, depth + 1);
          folder = folder.link(number, last, added);
        }
      }
    }
    folder =
        folder
            .withTimes(number, times(folder.inode(number), real))
            .withOwner(number, owner(path, LinkOption.NOFOLLOW_LINKS));
    return number;
  }

  private Inode file(Path path, String name, BasicFileAttributes real, int mode)
      throws IOException {
    Inode.Unread known = unread.get(name);
    if (isSurvey && Files.isReadable(path)) {
      return new Inode.Unread(
          path.toString(), real.size(), mode, real.lastModifiedTime(), Originals.SOURCE);
    } else if (known != null && known.mode() == mode && Originals.isCopy(path, real, known)) {
      return known;
    }
    readBytes += real.size();
    Limits.requireMemory(readBytes);
    Bytes contents = contents(path);
    return new Inode.File(shared.getOrDefault(contents, contents), mode);
  }

  /** Returns the owner of a file if this process is root, since no other can give a copy away. */
  static Optional<Folder.Owner> owner(Path path, LinkOption... options) throws IOException {
    if (!IS_ROOT || !Files.exists(path, options)) {
      return Optional.empty();
    }
    Map<String, Object> ids = Files.readAttributes(path, "unix:uid,gid", options);
    return Optional.of(new Folder.Owner((Integer) ids.get("uid"), (Integer) ids.get("gid")));
  }

  static Times times(Inode inode, BasicFileAttributes real) {
    return Times.of(inode, real.lastAccessTime(), real.lastModifiedTime());
  }

  static BasicFileAttributes attributes(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }

  static Inode withoutContents(Path path, BasicFileAttributes real) throws IOException {
    if (real.isSymbolicLink()) {
      return new Inode.Symlink(text(Files.readSymbolicLink(path)));
    }
    return real.isDirectory()
        ? new Inode.Directory(mode(path))
        : new Inode.File(Bytes.EMPTY, mode(path));
  }

  static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:mode") & PERMISSION_BITS;
  }

  /** Returns a name as text, if the same name can be made from that text again. */
  static String text(Path name) throws IOException {
    String text = name.toString();
    try {
      if (text.indexOf('\uFFFD') < 0 || Path.of(text).equals(name)) {
        return text;
      }
    } catch (InvalidPathException e) {
      // It is no text in this locale.
    }
    throw new IOException("the name " + text + " is not valid in the encoding of the locale");
  }

  static Bytes contents(Path file) throws IOException {
    Bytes contents = Bytes.EMPTY;
    try (InputStream in = Files.newInputStream(file)) {
      for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
          chunk.length > 0;
          chunk = in.readNBytes(CHUNK_BYTES)) {
        contents = contents.write(contents.size(), chunk);
      }
    }
    return contents;
  }
}
