package io.mq.ctl.sandbox;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.linux.Linux;
import io.mq.ctl.linux.RawPaths;
import io.mq.ctl.sandbox.Layout.Entry;
import io.mq.ctl.sandbox.Layout.Link;
import io.mq.ctl.sandbox.Layout.Memory;
import io.mq.ctl.sandbox.Layout.Own;
import io.mq.ctl.sandbox.Layout.Shared;
import io.mq.ctl.sandbox.Layout.Text;
import io.mq.ctl.sandbox.Layout.Writes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Turns a {@link Layout} into the root of the calling thread, which has a mount namespace of its
 * own. The mounts exist only there. Seen from outside, the machine's folder holds its own files and
 * empty mount points, so deleting it can never reach a file of this machine.
 */
final class Mounts {

  private static final long MS_NOSUID = 2;
  private static final long MS_BIND = 0x1000;
  private static final long MS_REC = 0x4000;
  private static final long MS_UNBINDABLE = 0x20000;
  private static final long MS_PRIVATE = 0x40000;
  private static final long MNT_DETACH = 2;
  private static final long AT_FDCWD = -100;
  private static final long AT_RECURSIVE = 0x8000;
  private static final long MOUNT_ATTR_RDONLY = 1;
  private static final long SYS_MOUNT_SETATTR = 442;
  private static final int FOLDER_MODE = 0755;
  private static final int TMP_MODE = 01777;
  private static final Path ROOT = Path.of("/");
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

  private final SortedMap<Path, Entry> layout;
  private final Arena arena;

  /** Holds the machine's own files, each at its path. */
  private final Path store;

  /** Where the tree is put together. */
  private final Path stage;

  /** Holds the working folder of each overlay. */
  private final Path work;

  /** The paths whose changes go to the store. */
  private final Set<Path> overlaid = new HashSet<>();

  private Mounts(SortedMap<Path, Entry> layout, Path folder, Arena arena) throws IOException {
    this.layout = layout;
    this.arena = arena;
    store = Files.createDirectories(folder.resolve(Entrance.ROOT));
    stage = Files.createDirectories(folder.resolve("mnt"));
    work = folder.resolve("overlays");
  }

  /** Builds the tree of the machine that has this folder, and makes it the thread's root. */
  static void enter(SortedMap<Path, Entry> layout, Path folder) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      new Mounts(layout, folder, arena).build(folder);
    }
  }

  private void build(Path folder) throws IOException {
    mount(ROOT, ROOT, MS_REC | MS_PRIVATE);
    setMode(store, FOLDER_MODE);
    mount(store, stage, MS_BIND);
    // The stage lies in a folder that is mounted in it, and must not be copied along.
    mount(stage, stage, MS_UNBINDABLE);
    prepareOverlays();
    for (Map.Entry<Path, Entry> entry : layout.entrySet()) {
      if (!entry.getKey().equals(ROOT)) {
        add(entry.getKey(), entry.getValue());
      }
    }
    new Overlays(
            overlaid.stream().map(Path::toString).toList(),
            layout.keySet().stream().map(Path::toString).toList())
        .write(folder);
    showOwnInterfaces();
    mount(stage, stage, MS_PRIVATE);
    // With "." for both, the old root ends up on top of the new one, and needs no folder.
    long here = arena.allocateFrom(".").address();
    Linux.require("chdir", name(stage));
    Linux.require("pivot_root", here, here);
    Linux.require("umount2", here, MNT_DETACH);
    Linux.require("chdir", name(ROOT));
  }

  /**
   * An overlay cannot copy a folder of another user, which it must do before anything below can
   * change. So the way to each folder that is meant to change exists beforehand.
   */
  private void prepareOverlays() throws IOException {
    delete(work); // Linux refuses the working folder of an earlier volatile mount.
    for (Map.Entry<Path, Entry> entry : layout.entrySet()) {
      if (entry.getValue() instanceof Shared shared && needsOverlay(shared)) {
        createFolders(store, entry.getKey());
      }
    }
  }

  private static boolean needsOverlay(Shared shared) {
    return shared.writes() == Writes.TO_OWN_FILES && Files.isDirectory(shared.source());
  }

  private static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      try (Stream<Path> entries = Files.list(path)) {
        for (Path entry : entries.toList()) {
          delete(entry);
        }
      }
    }
    Files.deleteIfExists(path);
  }

  /**
   * Sends the changes in a folder to the store. Returns false if Linux refuses, as it does if
   * something is mounted below the folder, or if the store lies on an overlay itself.
   */
  private boolean overlay(Path path) throws IOException {
    if (!overlaid.contains(above(path))) {
      Path own =
          Files.createDirectories(work.resolve(Integer.toString(layout.headMap(path).size())));
      if (!mountOverlay(in(stage, path), path, in(store, path), own)) {
        return false;
      }
    }
    overlaid.add(path);
    return true;
  }

  /** Names the folders by descriptors, because commas and colons have a meaning in the options. */
  private boolean mountOverlay(Path target, Path lower, Path upper, Path own) {
    List<Integer> folders =
        Stream.of(lower, upper, own)
            .map(folder -> Linux.call("open", name(folder), Linux.O_PATH | Linux.O_CLOEXEC))
            .toList();
    // Without volatile, a killed node would live on until Linux has synced the whole disk.
    String options =
        "lowerdir=/proc/self/fd/%d,upperdir=/proc/self/fd/%d,workdir=/proc/self/fd/%d,userxattr,volatile"
            .formatted(folders.get(0), folders.get(1), folders.get(2));
    long type = arena.allocateFrom("overlay").address();
    int result =
        Linux.call("mount", type, name(target), type, 0, arena.allocateFrom(options).address());
    folders.stream().filter(folder -> folder >= 0).forEach(folder -> Linux.call("close", folder));
    return result == 0;
  }

  private void add(Path path, Entry entry) throws IOException {
    Path target = in(stage, path);
    boolean isInOwnFolder = !(layout.get(above(path)) instanceof Shared);
    if (isInOwnFolder) {
      createFolders(stage, path.getParent());
    }
    switch (entry) {
      case Own _ when isInOwnFolder -> createFolders(stage, path);
      case Own _ -> mount(createFolders(store, path), target, MS_BIND);
      case Memory _ -> {
        if (isInOwnFolder) {
          createFolders(stage, path);
        }
        require("mount memory at " + path, mount("tmpfs", target));
      }
      case Shared shared -> share(path, shared, isInOwnFolder);
      case Link(Path to) -> {
        if (!Files.exists(target, NOFOLLOW_LINKS)) {
          Files.createSymbolicLink(target, to);
        }
      }
      case Text(String text) -> {
        if (!Files.exists(target, NOFOLLOW_LINKS)) {
          Files.writeString(target, text);
        }
      }
    }
  }

  private void share(Path path, Shared shared, boolean needsMountPoint) throws IOException {
    Path target = in(stage, path);
    if (needsMountPoint && Files.isDirectory(shared.source())) {
      createFolders(stage, path);
    } else if (needsMountPoint && !Files.isRegularFile(target, NOFOLLOW_LINKS)) {
      Files.deleteIfExists(target);
      Files.createFile(target);
    }
    if (needsOverlay(shared) && overlay(path)) {
      return;
    }
    int result = Linux.call("mount", name(shared.source()), name(target), 0, MS_BIND | MS_REC, 0);
    if (result < 0 && shared.source().equals(path) && !Files.exists(path)) {
      return; // It was deleted since the layout was made, or is closed to this user.
    }
    require("mount " + path, result);
    if (shared.writes() != Writes.THROUGH) {
      long change = arena.allocateFrom(JAVA_LONG, MOUNT_ATTR_RDONLY, 0, 0, 0).address();
      result =
          Linux.call(
              "syscall", SYS_MOUNT_SETATTR, AT_FDCWD, name(target), AT_RECURSIVE, change, 32);
      require("make " + path + " read-only", result);
    }
  }

  /** Where Linux refuses a new {@code /sys}, as in containers, the old one stays. */
  private void showOwnInterfaces() throws IOException {
    if (mount("sysfs", stage.resolve("sys")) == 0 && Files.isDirectory(CGROUPS)) {
      mount(CGROUPS, in(stage, CGROUPS), MS_BIND | MS_REC);
    }
  }

  /** Returns the nearest folder above a path that has an entry. */
  private Path above(Path path) {
    return layout.containsKey(path.getParent()) ? path.getParent() : above(path.getParent());
  }

  /** Follows no link: one that the node has left in its files could lead out of them. */
  private Path createFolders(Path base, Path path) throws IOException {
    Path folder = base;
    for (Path part : path) {
      folder = folder.resolve(part);
      if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
        Files.deleteIfExists(folder);
        Files.createDirectory(folder);
        setMode(folder, part.toString().matches("tmp|lock") ? TMP_MODE : FOLDER_MODE);
      }
    }
    return folder;
  }

  private void setMode(Path folder, int mode) throws IOException {
    Linux.require("chmod", name(folder), mode);
  }

  private static Path in(Path base, Path path) {
    return base.resolve(ROOT.relativize(path));
  }

  private int mount(String type, Path target) {
    long name = arena.allocateFrom(type).address();
    return Linux.call("mount", name, name(target), name, MS_NOSUID, 0);
  }

  private void mount(Path source, Path target, long flags) throws IOException {
    require("mount " + target, Linux.call("mount", name(source), name(target), 0, flags, 0));
  }

  private static void require(String action, int result) throws IOException {
    if (result < 0) {
      throw new IOException("cannot " + action + " in the sandbox: errno " + -result);
    }
  }

  private long name(Path path) {
    return arena.allocateFrom(JAVA_BYTE, RawPaths.bytes(path)).address();
  }
}
