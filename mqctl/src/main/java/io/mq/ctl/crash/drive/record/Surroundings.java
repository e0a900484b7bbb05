package io.mq.ctl.crash.drive.record;

import static io.mq.ctl.os.linux.Linux.EBUSY;
import static io.mq.ctl.os.linux.Linux.EOVERFLOW;
import static io.mq.ctl.os.linux.Linux.EROFS;
import static io.mq.ctl.os.linux.Linux.EXDEV;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.crash.events.Outside;
import io.mq.ctl.crash.events.Outside.Obstacle;
import io.mq.ctl.os.disk.Blocks;
import io.mq.ctl.os.disk.PinnedFile;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountTable;
import io.mq.ctl.os.linux.MountTable.Mount;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Watches what a command does outside the tested folders.
 *
 * <p>A file that is written beside a folder and then moved in can lose its data like any other. So
 * the directories that such files come from, the <em>sources</em>, are followed in the log,
 * although they are no part of a state. Only a move tells them, and the run is then repeated.
 */
final class Surroundings {

  private static final int MAX_WRITTEN_THROUGH = 1_000;

  /** A program loads its code first, so the files that it reads after these matter least. */
  private static final int MAX_READ = 100_000;

  private static final Path PROC = Path.of("/proc");
  private static final Set<String> WITH_REFLINKS = Set.of("xfs", "btrfs", "bcachefs", "zfs");

  /**
   * A name in a call.
   *
   * @param path as the command knows it, without links
   * @param reach leads mqctl to its mount while the call lasts
   */
  record Name(Path path, Path reach) {}

  private final Setting setting;
  private final Set<Path> sources;
  private final Set<Path> missed = new HashSet<>();
  private final Set<Path> writtenThrough = new HashSet<>();
  private final Set<Path> read = new HashSet<>();

  /** The names of the files that were written without being followed, by device and inode. */
  private final Map<Object, Path> written = new HashMap<>();

  private boolean isTouched;
  private Obstacle obstacle;

  Surroundings(Setting setting) {
    this.setting = setting;
    sources = new HashSet<>(setting.sources());
  }

  Outside result() {
    return new Outside(
        isTouched,
        Set.copyOf(writtenThrough),
        Set.copyOf(missed),
        Set.copyOf(read),
        Optional.ofNullable(obstacle));
  }

  /** Returns the path by which the command knows a file or directory. */
  static Path pathOf(Path file) throws IOException {
    try (PinnedFile pin = new PinnedFile(file)) {
      return Files.readSymbolicLink(pin.path());
    }
  }

  /** Returns the names that lie in a directory; a call with any other fails anyway. */
  static List<Name> namesOf(List<Path> paths, boolean isLink) throws IOException {
    List<Name> names = new ArrayList<>();
    for (Path path : paths) {
      if (!path.endsWith(".") && !path.endsWith("..") && Files.isDirectory(path.getParent())) {
        Path name = pathOf(path.getParent()).resolve(path.getFileName());
        if (!name.startsWith(PROC)) {
          names.add(new Name(name, path.getParent()));
        } else if (isLink && Files.isRegularFile(path)) {
          names.add(new Name(pathOf(path), path));
        }
      }
    }
    return names;
  }

  boolean isTested(Path path) {
    return setting.roots().contains(path);
  }

  /** Returns true for a tested folder, and for those above it. */
  boolean holdsTested(Path path) {
    return setting.roots().folders().stream().anyMatch(folder -> folder.startsWith(path));
  }

  boolean isMountPoint(Path path) {
    return setting.mounts().isPoint(path);
  }

  private boolean isWritable(Path path) {
    return !isTested(path) && setting.writable().stream().anyMatch(path::startsWith);
  }

  /** Returns true if a file or directory outside is to be followed. */
  boolean follows(Path path) {
    return !sources.isEmpty()
        && path.isAbsolute()
        && !isTested(path)
        && !isWritable(path)
        && sources.contains(sourceOf(path));
  }

  /** Directories that the command makes may have another name in each run, and do not count. */
  private static Path sourceOf(Path path) {
    return Files.isDirectory(path, NOFOLLOW_LINKS) ? path : sourceOf(path.getParent());
  }

  /** Follows the other directory of a rename into or out of a tested folder from now on. */
  void noteRename(Path from, Path to) {
    if (isTested(from) != isTested(to) && isOnOneMount(from, to)) {
      sources.add(sourceOf((isTested(from) ? to : from).getParent()));
    }
  }

  private boolean isOnOneMount(Path one, Path other) {
    MountTable mounts = setting.mounts();
    return mounts.holding(one.getParent()).equals(mounts.holding(other.getParent()));
  }

  /**
   * Notes which file a call opens in a way that lets it read the old contents.
   *
   * @param opened takes the file, unless the call only looks it up, as mv does with its target
   * @return true if the call does nothing else
   */
  boolean noteIfRead(Held held, Consumer<Path> opened) {
    Syscall call = held.call().orElse(null);
    int name = call == Syscall.OPEN ? 0 : 1;
    if (call != Syscall.OPEN && call != Syscall.OPENAT) {
      return false;
    }
    long flags = held.argument(name + 1);
    boolean onlyReads = (flags & (Linux.O_ACCMODE | Linux.O_CREAT | Linux.O_TRUNC)) == 0;
    Caller caller = new Caller(held.thread());
    try {
      long directory = name == 0 ? Caller.AT_FDCWD : held.argument(0);
      Path file = caller.path(directory, held.argument(name), false);
      if ((flags & (Linux.O_WRONLY | Linux.O_TRUNC | Linux.O_PATH)) == 0) {
        opened.accept(
            Files.isSymbolicLink(file) ? caller.path(directory, held.argument(name), true) : file);
      }
      caller
          .ownName(file)
          .filter(path -> onlyReads && !isTested(path) && read.size() < MAX_READ)
          .ifPresent(read::add);
    } catch (IOException e) {
      // The kernel cannot read that name either, so the call opens nothing.
    }
    return onlyReads;
  }

  /** Takes a file that is about to be changed, and is not followed. */
  void noteWrite(Object key, Path path) throws IOException {
    written.put(key, path);
    Limits.require(written.size(), Limits.OUTSIDE_FILES, "the command wrote", "files outside");
  }

  /** Takes a file with contents that is followed from now on. */
  void noteAdopted(Object key) {
    if (written.containsKey(key)) {
      missed.add(sourceOf(written.get(key).getParent()));
    }
  }

  /**
   * Takes the result of a call with a name outside.
   *
   * @throws IOException if it has failed only because of the test's mounts
   */
  void noteResult(String verb, List<Name> names, long result) throws IOException {
    List<Path> paths = names.stream().map(Name::path).toList();
    if (result >= 0 && !(verb.equals("link") && lookUnrelated(names))) {
      isTouched = true;
      paths.stream()
          .filter(path -> isWritable(path) && writtenThrough.size() < MAX_WRITTEN_THROUGH)
          .forEach(writtenThrough::add);
    } else if (result >= 0 || isCausedByTest((int) -result, paths)) {
      Set<Optional<String>> mounts = new HashSet<>();
      for (Name name : names) {
        mounts.add(MountTable.idOfMountAt(name.reach()));
      }
      obstacle = new Obstacle(paths, mounts.size() > 1);
      throw new IOException(
          "the mounts of the test keep the command from its call \"%s %s\"; %s"
              .formatted(
                  verb,
                  String.join(" to ", paths.stream().map(Path::toString).toList()),
                  paths.stream().anyMatch(this::isWritable)
                      ? "name that place with --data instead of --writable"
                      : "name a folder that holds these files with --data"));
    }
  }

  /** Without root, an overlay gives a new link to a file of this machine another inode number. */
  private static boolean lookUnrelated(List<Name> names) throws IOException {
    Set<Object> keys = new HashSet<>();
    for (Name name : names) {
      Path file = name.reach().resolve(name.path().getFileName());
      if (Files.isRegularFile(file, NOFOLLOW_LINKS)) {
        keys.add(FolderReader.attributes(file).fileKey());
      }
    }
    return keys.size() > 1;
  }

  private boolean isCausedByTest(int errno, List<Path> paths) {
    boolean isOnOneMount = isOnOneMount(paths.getFirst(), paths.getLast());
    return switch (errno) {
      case EXDEV -> isOnOneMount;
      case EBUSY -> isOnOneMount && paths.stream().noneMatch(this::isMountPoint);
      case EROFS, EOVERFLOW -> isOnOneMount && paths.stream().allMatch(this::couldBeChanged);
      default -> false;
    };
  }

  private boolean couldBeChanged(Path path) {
    Mount mount = setting.mounts().holding(path);
    return isTested(path)
        || (!mount.isReadOnly()
            && (Files.isWritable(path) || Files.isWritable(sourceOf(path.getParent()))));
  }

  /** Returns the file system that holds a path on this machine. */
  String deviceOf(Path path) {
    return setting.mounts().holding(path).device();
  }

  /** Returns true if the file system that holds a path on this machine can clone files. */
  boolean hasReflinks(Path path) {
    return WITH_REFLINKS.contains(setting.mounts().holding(path).type());
  }

  /** Returns the file systems that hold the tested folders. */
  List<String> testedDevices() {
    return setting.roots().folders().stream().map(this::deviceOf).distinct().toList();
  }

  /** The copy of a file has other holes than the user's own, and none of its reserved space. */
  Blocks blocksAtStart(List<String> paths, long size) throws IOException {
    for (String path : paths) {
      Path original = setting.roots().base().resolve(path);
      if (setting.blocks().containsKey(path)) {
        return setting.blocks().get(path);
      } else if (Files.isRegularFile(original, NOFOLLOW_LINKS) && Files.size(original) == size) {
        return Blocks.of(original);
      }
    }
    Blocks all = new Blocks();
    all.add(0, size);
    return all;
  }
}
