package io.mq.ctl.os.sandbox;

import static io.mq.ctl.os.linux.MountCalls.MS_BIND;
import static io.mq.ctl.os.linux.MountCalls.MS_NOSUID;
import static io.mq.ctl.os.linux.MountCalls.MS_PRIVATE;
import static io.mq.ctl.os.linux.MountCalls.MS_REC;
import static io.mq.ctl.os.linux.MountCalls.MS_UNBINDABLE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.os.linux.MountCalls;
import io.mq.ctl.os.sandbox.Layout.Entry;
import io.mq.ctl.os.sandbox.Layout.Link;
import io.mq.ctl.os.sandbox.Layout.Memory;
import io.mq.ctl.os.sandbox.Layout.Own;
import io.mq.ctl.os.sandbox.Layout.Shared;
import io.mq.ctl.os.sandbox.Layout.Text;
import io.mq.ctl.os.sandbox.Layout.Writes;
import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Turns a {@link Layout} into the root of the calling thread, which has a mount namespace of its
 * own. The mounts exist only there. Seen from outside, the machine's folder holds its own files and
 * empty mount points, so deleting it can never reach a file of this machine.
 */
final class Mounts {

  private static final int FOLDER_MODE = 0755;
  private static final int TMP_MODE = 01777;
  private static final Path ROOT = Path.of("/");
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

  private final SortedMap<Path, Entry> layout;

  /** Holds the machine's own files, each at its path. */
  private final Path store;

  /** Where the tree is put together. */
  private final Path stage;

  /** Holds the working folder of each overlay. */
  private final Path work;

  /** The paths whose changes go to the store. */
  private final Set<Path> overlaid = new HashSet<>();

  private Mounts(SortedMap<Path, Entry> layout, Path folder) throws IOException {
    this.layout = layout;
    store = Files.createDirectories(folder.resolve(Entrance.ROOT));
    stage = Files.createDirectories(folder.resolve("mnt"));
    work = folder.resolve("overlays");
  }

  /** Builds the tree of the machine that has this folder, and makes it the thread's root. */
  static void enter(SortedMap<Path, Entry> layout, Path folder) throws IOException {
    new Mounts(layout, folder).build(folder);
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
    MountCalls.pivotRoot(stage);
  }

  /**
   * An overlay cannot copy a folder of another user, which it must do before anything below can
   * change. So the way to each folder that is meant to change exists beforehand.
   */
  private void prepareOverlays() throws IOException {
    LocalFiles.deleteTree(work); // Linux refuses the working folder of an earlier volatile mount.
    for (Map.Entry<Path, Entry> entry : layout.entrySet()) {
      if (entry.getValue() instanceof Shared shared && needsOverlay(shared)) {
        createFolders(store, entry.getKey());
      }
    }
  }

  private static boolean needsOverlay(Shared shared) {
    return shared.writes() == Writes.TO_OWN_FILES && Files.isDirectory(shared.source());
  }

  /**
   * Sends the changes in a folder to the store. Returns false if Linux refuses, as it does if
   * something is mounted below the folder, or if the store lies on an overlay itself.
   */
  private boolean overlay(Path path) throws IOException {
    if (!overlaid.contains(above(path))) {
      Path own =
          Files.createDirectories(work.resolve(Integer.toString(layout.headMap(path).size())));
      if (MountCalls.overlay(in(stage, path), path, in(store, path), own, 0, "userxattr") != 0) {
        return false;
      }
    }
    overlaid.add(path);
    return true;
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
    int result = MountCalls.mount(shared.source(), target, MS_BIND | MS_REC);
    if (result < 0 && shared.source().equals(path) && !Files.exists(path)) {
      return; // It was deleted since the layout was made, or is closed to this user.
    }
    require("mount " + path, result);
    if (shared.writes() != Writes.THROUGH) {
      require("make " + path + " read-only", MountCalls.makeReadOnly(target));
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
    Files.setAttribute(folder, "unix:mode", mode);
  }

  private static Path in(Path base, Path path) {
    return base.resolve(ROOT.relativize(path));
  }

  private int mount(String type, Path target) {
    return MountCalls.mount(type, target, MS_NOSUID, "");
  }

  private void mount(Path source, Path target, long flags) throws IOException {
    require("mount " + target, MountCalls.mount(source, target, flags));
  }

  private static void require(String action, int result) throws IOException {
    if (result < 0) {
      throw new IOException("cannot " + action + " in the sandbox: errno " + -result);
    }
  }
}
