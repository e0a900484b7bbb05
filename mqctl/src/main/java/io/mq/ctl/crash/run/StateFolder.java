package io.mq.ctl.crash.run;

import static io.mq.ctl.disk.Loss.PAGE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.crash.model.Bytes;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Folder.Entry;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Times;
import io.mq.ctl.crash.record.Roots;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A real folder that shows one state after another. It writes only the pages that differ, and
 * repairs whatever a check has changed in between.
 */
public final class StateFolder {

  private static final String STAMP = "unix:ino,mode,nlink,size,ctime,lastModifiedTime";
  private static final int TYPE_BITS = 0xf000;
  private static final int DIRECTORY = 0x4000;
  private static final int REGULAR = 0x8000;
  private static final int OWNER_ALL = 0x1c0;
  private static final int CHUNK_BYTES = 64 * PAGE;

  /** A smaller file that a check has changed is replaced, and a larger one compared. */
  private static final long SMALL_BYTES = 1 << 20;

  /** A file without times is dated back, so that a write shows within one tick of the clock. */
  private static final long AGE_MILLIS = 2_000;

  private record Shown(Inode.File file, Optional<FileTime> modified, Map<String, Object> stamp) {}

  private final Map<String, Shown> shown = new HashMap<>();

  /** On tmpfs, a store to a mapping can leave the times of its file as they were. */
  private final boolean showsWrites;

  private final Roots tested;

  /** Creates a writer of the states of these folders. */
  public StateFolder(Roots tested, boolean isInMemory) {
    this.tested = tested;
    showsWrites = !isInMemory;
  }

  /** Makes a folder that exists hold exactly this state, as if it were the common parent. */
  public void showIn(Folder state, Path folder) throws IOException {
    show(state, Roots.of(List.of(folder)));
  }

  /** Deletes all in a folder that holds no state. */
  void empty(Path folder) throws IOException {
    prune(folder, "", Map.of(), new HashMap<>());
  }

  /** Makes the folders hold exactly this state. */
  void show(Folder state, Roots roots) throws IOException {
    List<Entry> entries = state.entries();
    Map<String, Inode> wanted = new HashMap<>();
    Map<Integer, Path> firstNames = new HashMap<>();
    for (Roots.Root root : tested.all()) {
      for (Path way = Path.of(root.name()); way != null; way = way.getParent()) {
        wanted.put(way.toString(), new Inode.Directory(OWNER_ALL));
      }
    }
    entries.forEach(entry -> wanted.put(entry.path(), entry.inode()));
    Map<String, Map<String, Object>> kept = new HashMap<>();
    for (Roots.Root root : roots.all()) {
      prune(root.place(), root.name(), wanted, kept);
    }
    shown.keySet().retainAll(kept.keySet());
    for (Entry entry : entries) {
      Path path = roots.resolve(entry.path());
      switch (entry.inode()) {
        case Inode.Directory _ when kept.containsKey(entry.path()) -> {}
        case Inode.Directory _ -> Files.createDirectories(path);
        case Inode.Symlink(String target) ->
            setTimes(Files.createSymbolicLink(path, Path.of(target)), state, entry.number());
        case Inode.File _ when firstNames.containsKey(entry.number()) -> {
          Files.deleteIfExists(path);
          Files.createLink(path, firstNames.get(entry.number()));
        }
        case Inode.File _ -> {
          firstNames.put(entry.number(), path);
          write(path, entry.path(), state, entry.number(), kept.get(entry.path()));
        }
      }
    }
    for (Entry entry : entries.reversed()) {
      if (entry.inode() instanceof Inode.Directory) {
        finishDirectory(roots.resolve(entry.path()), state, entry.number());
      }
    }
    if (roots.all().size() == 1) {
      finishDirectory(roots.all().getFirst().place(), state, Folder.ROOT);
    }
  }

  private static void finishDirectory(Path path, Folder state, int number) throws IOException {
    setTimes(path, state, number);
    setMode(path, ((Inode.Directory) state.inode(number)).mode());
  }

  private static Optional<FileTime> modified(Folder state, int number) {
    return state.times(number).map(times -> times.modified(state.inode(number)));
  }

  private static void setTimes(Path path, Folder state, int number) throws IOException {
    FileTime old = FileTime.fromMillis(System.currentTimeMillis() - AGE_MILLIS);
    Files.getFileAttributeView(path, BasicFileAttributeView.class, NOFOLLOW_LINKS)
        .setTimes(
            modified(state, number).orElse(old),
            state.times(number).map(Times::accessed).orElse(old),
            null);
  }

  /** Deletes all that cannot be used again, and notes the stamps of the rest. */
  private void prune(
      Path directory,
      String prefix,
      Map<String, Inode> wanted,
      Map<String, Map<String, Object>> kept)
      throws IOException {
    setMode(directory, OWNER_ALL);
    List<Path> children;
    try (Stream<Path> all = Files.list(directory)) {
      children = all.toList();
    }
    for (Path child : children) {
      String name = (prefix.isEmpty() ? "" : prefix + "/") + child.getFileName();
      Map<String, Object> stamp = Files.readAttributes(child, STAMP, NOFOLLOW_LINKS);
      int type = (Integer) stamp.get("mode") & TYPE_BITS;
      boolean isKept =
          wanted.get(name) instanceof Inode.Directory
              ? type == DIRECTORY
              : wanted.get(name) instanceof Inode.File && type == REGULAR && isOfUse(name, stamp);
      if (type == DIRECTORY) {
        prune(child, name, isKept ? wanted : Map.of(), kept);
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
  private void write(Path path, String name, Folder state, int number, Map<String, Object> stamp)
      throws IOException {
    Inode.File file = (Inode.File) state.inode(number);
    Optional<FileTime> modified = modified(state, number);
    boolean isUntouched = isUntouched(name, stamp);
    if (isUntouched
        && shown.get(name).file().equals(file)
        && shown.get(name).modified().equals(modified)) {
      return;
    }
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
    setTimes(path, state, number);
    setMode(path, file.mode());
    shown.put(name, new Shown(file, modified, Files.readAttributes(path, STAMP, NOFOLLOW_LINKS)));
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
