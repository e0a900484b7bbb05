package io.mq.ctl.crash.drive.worker;

import static io.mq.ctl.os.disk.Loss.PAGE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.crash.drive.record.Originals;
import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Change;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Times;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A real folder that shows one state after another. It writes only the pages that differ, and
 * repairs whatever a check has changed in between. In a large folder, it looks only at the paths
 * that differ between the states, and at those that a {@link FolderWatch} reports.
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

  private record Shown(Inode file, Optional<FileTime> modified, Map<String, Object> stamp) {}

  private final Map<String, Shown> shown = new HashMap<>();

  /** On tmpfs, a store to a mapping can leave the times of its file as they were. */
  private final boolean showsWrites;

  private final Roots tested;

  /** The real inode of each directory that this has made. */
  private final Map<String, Object> directories = new HashMap<>();

  private Optional<FolderWatch> watch = Optional.empty();

  /** What the folder held when the watch began to count; null if that is not known. */
  private Folder previous;

  private Suspects suspects = new Suspects();
  private boolean hasNewMount;

  /** Creates a writer of the states of these folders. */
  public StateFolder(Roots tested, boolean isInMemory) {
    this.tested = tested;
    showsWrites = !isInMemory;
  }

  /** Makes a folder that exists hold exactly this state, as if it were the common parent. */
  public void showIn(Folder state, Path folder) throws IOException {
    show(state, Roots.of(List.of(folder)));
  }

  /** Relies on a watch from now on. */
  void useWatch(FolderWatch added) {
    watch = Optional.of(added);
    previous = null;
  }

  /** Notes that the folder is reached through another mount, which has no watches yet. */
  void remounted() {
    hasNewMount = true;
  }

  /** Notes paths that may have changed without an event, such as by a hard link. */
  void suspect(Collection<String> paths) {
    paths.forEach(suspects::addTree);
  }

  /** Renames the folder, which is no reason to suspect what it holds. */
  void move(Path from, Path to) throws IOException {
    watch.ifPresent(each -> each.report(suspects));
    Files.move(from, to);
    watch.ifPresent(FolderWatch::skip);
  }

  /** Lets the next state get new files for those that a process which stays has opened. */
  void replaceOpened() {
    watch.orElseThrow().report(suspects);
    shown.keySet().removeAll(watch.orElseThrow().opened());
  }

  /** Deletes all in a folder that holds no state. */
  static void empty(Path folder) throws IOException {
    setMode(folder, OWNER_ALL);
    for (Path child : LocalFiles.entries(folder)) {
      LocalFiles.deleteTree(child);
    }
  }

  /** Makes the folders hold exactly this state. */
  void show(Folder state, Roots roots) throws IOException {
    findSuspects(state, roots);
    previous = null;
    List<Entry> entries = suspects.entriesOf(state);
    repair(state, roots, entries);
    if (watch.isPresent()) {
      Stream<String> names =
          hasNewMount
              ? directories.keySet().stream()
              : entries.stream().map(Entry::path).filter(directories::containsKey);
      names
          .filter(name ->
              Trees.find(state, name)
                  .filter(entry -> entry.inode() instanceof Inode.Directory)
                  .isPresent())
          .forEach(name -> watch.get().add(name, roots.resolve(name)));
      roots.all().forEach(root -> watch.get().add(root.name(), root.place()));
      watch.get().skip();
      previous = state;
    }
    hasNewMount = false;
    suspects = new Suspects();
  }

  private void findSuspects(Folder state, Roots roots) throws IOException {
    if (previous == null) {
      suspects.addTree("");
      return;
    }
    watch.orElseThrow().report(suspects);
    for (Roots.Root root : roots.all()) {
      suspects.addDirectory(root.name());
      setMode(root.place(), OWNER_ALL);
      // A new view starts empty if it cannot take over the folder.
      try (DirectoryStream<Path> children = Files.newDirectoryStream(root.place())) {
        if (!children.iterator().hasNext()) {
          suspects.addTree(root.name());
        }
      }
    }
    for (Change change : Trees.differences(previous, state)) {
      if (Trees.isOfDirectory(change)) {
        suspects.addDirectory(change.path());
      } else {
        suspects.addTree(change.path());
      }
    }
    suspects.addLinks(previous);
    suspects.addLinks(state);
  }

  private void repair(Folder state, Roots roots, List<Entry> entries) throws IOException {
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
    for (Entry entry : entries) {
      Path path = roots.resolve(entry.path());
      switch (entry.inode()) {
        case Inode.Directory _ when kept.containsKey(entry.path()) -> {}
        case Inode.Directory _ ->
            directories.put(
                entry.path(), Files.getAttribute(Files.createDirectories(path), "unix:ino"));
        case Inode.Symlink(String target) ->
            setAttributes(Files.createSymbolicLink(path, Path.of(target)), state, entry.number());
        case Inode.File _, Inode.Unread _ when firstNames.containsKey(entry.number()) -> {
          Files.deleteIfExists(path);
          Files.createLink(path, firstNames.get(entry.number()));
        }
        case Inode.Unread _ when kept.containsKey(entry.path()) ->
            firstNames.put(entry.number(), path);
        case Inode.Unread file -> {
          firstNames.put(entry.number(), path);
          copy(file, path, entry.path(), state.owner(entry.number()));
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
    setAttributes(path, state, number);
    setMode(path, ((Inode.Directory) state.inode(number)).mode());
  }

  private static Optional<FileTime> modified(Folder state, int number) {
    return state.times(number).map(times -> times.modified(state.inode(number)));
  }

  private static void setAttributes(Path path, Folder state, int number) throws IOException {
    setOwner(path, state.owner(number));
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
    List<Path> children =
        suspects.isTree(prefix)
            ? LocalFiles.entries(directory)
            : suspects.namesIn(prefix).stream()
                .map(directory::resolve)
                .filter(child -> Files.exists(child, NOFOLLOW_LINKS))
                .toList();
    for (Path child : children) {
      String name = Suspects.join(prefix, child.getFileName().toString());
      Map<String, Object> stamp = Files.readAttributes(child, STAMP, NOFOLLOW_LINKS);
      if (!isOfUse(name, wanted.get(name), stamp)) {
        LocalFiles.deleteTree(child);
        shown.remove(name);
        continue;
      }
      kept.put(name, stamp);
      if (wanted.get(name) instanceof Inode.Directory) {
        prune(child, name, wanted, kept);
      }
    }
  }

  /**
   * What a process has put there is never used, because it may have been moved in from outside and
   * still be tied to its original. An empty file is always replaced, because a check that stays may
   * still hold a lock on it.
   */
  private boolean isOfUse(String name, Inode wanted, Map<String, Object> stamp) {
    int type = (Integer) stamp.get("mode") & TYPE_BITS;
    Object real = stamp.get("ino");
    boolean isOwnFile =
        type == REGULAR
            && stamp.get("nlink").equals(1)
            && shown.containsKey(name)
            && shown.get(name).stamp().get("ino").equals(real);
    return switch (wanted) {
      case Inode.Directory _ ->
          type == DIRECTORY
              && (!suspects.isTree(name) || real.equals(directories.get(name)) || isWay(name));
      case Inode.File _ ->
          isOwnFile
              && (Long) stamp.get("size")
                  > (isUntouched(name, stamp) && shown.get(name).file() instanceof Inode.File
                      ? 0
                      : SMALL_BYTES);
      case Inode.Unread file ->
          isOwnFile && isUntouched(name, stamp) && shown.get(name).file().equals(file);
      case Inode.Symlink _ -> false;
      case null -> false;
    };
  }

  /** Returns true for a directory between the common parent and one of the tested folders. */
  private boolean isWay(String name) {
    return tested.all().stream().anyMatch(root -> root.name().startsWith(name + "/"));
  }

  private void copy(Inode.Unread file, Path path, String name, Optional<Folder.Owner> owner)
      throws IOException {
    Files.copy(Originals.of(file), path);
    setOwner(path, owner);
    Files.setLastModifiedTime(path, file.modified());
    setMode(path, file.mode());
    shown.put(
        name, new Shown(file, Optional.empty(), Files.readAttributes(path, STAMP, NOFOLLOW_LINKS)));
  }

  private boolean isUntouched(String name, Map<String, Object> stamp) {
    return showsWrites && shown.containsKey(name) && shown.get(name).stamp().equals(stamp);
  }

  /** Writes a file, given its stamp if it exists. */
  private void write(Path path, String name, Folder state, int number, Map<String, Object> stamp)
      throws IOException {
    Inode.File file = (Inode.File) state.inode(number);
    Optional<FileTime> modified = modified(state, number);
    boolean isUntouched = isUntouched(name, stamp) && shown.get(name).file() instanceof Inode.File;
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
              ? bytes.pagesChangedFrom(
                  isUntouched ? ((Inode.File) shown.get(name).file()).bytes() : Bytes.EMPTY)
              : differingPages(real, bytes);
      for (long index : pages) {
        ByteBuffer page = bytes.page(index);
        while (page.hasRemaining()) {
          real.getChannel().write(page, index * PAGE + page.position());
        }
      }
    }
    setAttributes(path, state, number);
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

  private static void setOwner(Path path, Optional<Folder.Owner> owner) throws IOException {
    try {
      if (owner.isPresent()) {
        Files.setAttribute(path, "unix:uid", owner.get().uid(), NOFOLLOW_LINKS);
        Files.setAttribute(path, "unix:gid", owner.get().gid(), NOFOLLOW_LINKS);
      }
    } catch (FileSystemException e) {
      // The root of a user namespace may lack that user, and then cannot run a command as it
      // either.
    }
  }

  private static void setMode(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:mode", mode);
  }
}
