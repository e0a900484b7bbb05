package io.mq.ctl.crash.run;

import static io.mq.ctl.disk.Loss.PAGE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.crash.model.Bytes;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Folder.Entry;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.linux.Linux;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A real folder that shows one state after another. It writes only the pages that differ, and
 * repairs whatever a check has changed in between.
 */
public final class StateFolder {

  private static final String STAMP = "unix:ino,mode,nlink,size,ctime,lastModifiedTime";
  private static final long TMPFS = 0x01021994;
  private static final int TYPE_BITS = 0xf000;
  private static final int DIRECTORY = 0x4000;
  private static final int REGULAR = 0x8000;
  private static final int OWNER_ALL = 0x1c0;
  private static final int CHUNK_BYTES = 64 * PAGE;

  /** A smaller file that a check has changed is replaced, and a larger one compared. */
  private static final long SMALL_BYTES = 1 << 20;

  /** Files are dated back, so that a write shows even within one tick of the kernel's clock. */
  private static final long AGE_MILLIS = 2_000;

  private record Shown(Inode.File file, Map<String, Object> stamp) {}

  private final Map<String, Shown> shown = new HashMap<>();

  /** On tmpfs, a store to a mapping can leave the times of its file as they were. */
  private final boolean showsWrites;

  private Path root;

  /** Creates an empty folder, which must not exist yet. */
  public StateFolder(Path root) throws IOException {
    this.root = Files.createDirectory(root);
    showsWrites = Linux.fileSystemType(root) != TMPFS;
  }

  public Path path() {
    return root;
  }

  /** Gives the folder another name. The mounts that show it are not affected. */
  void rename(String name) throws IOException {
    root = Files.move(restoredRoot(), root.resolveSibling(name));
  }

  /** A check that stays is told the real path, and may delete the folder when it is done. */
  private Path restoredRoot() throws IOException {
    return Files.isDirectory(root, NOFOLLOW_LINKS) ? root : Files.createDirectory(root);
  }

  /** Makes the folder hold exactly this state. */
  public void show(Folder state) throws IOException {
    List<Entry> entries = state.entries();
    Map<String, Inode> wanted = new HashMap<>();
    Map<Integer, Path> firstNames = new HashMap<>();
    entries.forEach(entry -> wanted.put(entry.path(), entry.inode()));
    Map<String, Map<String, Object>> kept = new HashMap<>();
    prune(restoredRoot(), wanted, kept);
    shown.keySet().retainAll(kept.keySet());
    for (Entry entry : entries) {
      Path path = root.resolve(entry.path());
      switch (entry.inode()) {
        case Inode.Directory _ when kept.containsKey(entry.path()) -> {}
        case Inode.Directory _ -> Files.createDirectory(path);
        case Inode.Symlink(String target) -> Files.createSymbolicLink(path, Path.of(target));
        case Inode.File _ when firstNames.containsKey(entry.number()) -> {
          Files.deleteIfExists(path);
          Files.createLink(path, firstNames.get(entry.number()));
        }
        case Inode.File file -> {
          firstNames.put(entry.number(), path);
          write(entry.path(), file, kept.get(entry.path()));
        }
      }
    }
    for (Entry entry : entries.reversed()) {
      if (entry.inode() instanceof Inode.Directory directory) {
        setMode(root.resolve(entry.path()), directory.mode());
      }
    }
    setMode(root, ((Inode.Directory) state.inode(Folder.ROOT)).mode());
  }

  /** Deletes all that cannot be used again, and notes the stamps of the rest. */
  private void prune(
      Path directory, Map<String, Inode> wanted, Map<String, Map<String, Object>> kept)
      throws IOException {
    setMode(directory, OWNER_ALL);
    List<Path> children;
    try (Stream<Path> all = Files.list(directory)) {
      children = all.toList();
    }
    for (Path child : children) {
      String name = root.relativize(child).toString();
      Map<String, Object> stamp = Files.readAttributes(child, STAMP, NOFOLLOW_LINKS);
      int type = (Integer) stamp.get("mode") & TYPE_BITS;
      boolean isKept =
          wanted.get(name) instanceof Inode.Directory
              ? type == DIRECTORY
              : wanted.get(name) instanceof Inode.File && type == REGULAR && isOfUse(name, stamp);
      if (type == DIRECTORY) {
        prune(child, isKept ? wanted : Map.of(), kept);
      }
      if (isKept) {
        kept.put(name, stamp);
      } else {
        Files.delete(child);
      }
    }
  }

  /** An empty file is always replaced, because a check that stays may still hold a lock on it. */
  private boolean isOfUse(String name, Map<String, Object> stamp) {
    long size = (Long) stamp.get("size");
    return stamp.get("nlink").equals(1) && size > (isUntouched(name, stamp) ? 0 : SMALL_BYTES);
  }

  private boolean isUntouched(String name, Map<String, Object> stamp) {
    return showsWrites && shown.containsKey(name) && shown.get(name).stamp().equals(stamp);
  }

  /** Writes a file, given its stamp if it exists. */
  private void write(String name, Inode.File file, Map<String, Object> stamp) throws IOException {
    boolean isUntouched = isUntouched(name, stamp);
    if (isUntouched && shown.get(name).file().equals(file)) {
      return;
    }
    Path path = root.resolve(name);
    if (stamp != null) {
      setMode(path, OWNER_ALL);
    }
    Bytes bytes = file.bytes();
    try (RandomAccessFile real = new RandomAccessFile(path.toFile(), "rw")) {
      real.setLength(bytes.size());
      List<Long> pages =
          stamp == null || isUntouched
              ? bytes.pagesChangedFrom(isUntouched ? shown.get(name).file().bytes() : Bytes.EMPTY)
              : differingPages(real, bytes);
      for (long index : pages) {
        ByteBuffer page = bytes.page(index);
        while (page.hasRemaining()) {
          real.getChannel().write(page, index * PAGE + page.position());
        }
      }
    }
    Files.setLastModifiedTime(path, FileTime.fromMillis(System.currentTimeMillis() - AGE_MILLIS));
    setMode(path, file.mode());
    shown.put(name, new Shown(file, Files.readAttributes(path, STAMP, NOFOLLOW_LINKS)));
  }

  private static List<Long> differingPages(RandomAccessFile real, Bytes bytes) throws IOException {
    List<Long> pages = new ArrayList<>();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (long start = 0; start < bytes.size(); start += CHUNK_BYTES) {
      int length = (int) Math.min(CHUNK_BYTES, bytes.size() - start);
      real.readFully(chunk, 0, length);
      for (int at = 0; at < length; at += PAGE) {
        long index = (start + at) / PAGE;
        if (!bytes.page(index).equals(ByteBuffer.wrap(chunk, at, Math.min(PAGE, length - at)))) {
          pages.add(index);
        }
      }
    }
    return pages;
  }

  private static void setMode(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:mode", mode);
  }
}
