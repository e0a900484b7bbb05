package io.mq.ctl.os.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Changes the mounts of the calling thread. A result is 0, or minus {@code errno}. */
public final class MountCalls {

  public static final long MS_NOSUID = 2;
  public static final long MS_NODEV = 4;
  public static final long MS_NOEXEC = 8;
  public static final long MS_BIND = 0x1000;
  public static final long MS_REC = 0x4000;
  public static final long MS_UNBINDABLE = 0x20000;
  public static final long MS_PRIVATE = 0x40000;

  private static final long MNT_DETACH = 2;
  private static final long AT_FDCWD = -100;
  private static final long AT_RECURSIVE = 0x8000;
  private static final long MOUNT_ATTR_RDONLY = 1;
  private static final long SYS_MOUNT_SETATTR = 442;

  private MountCalls() {}

  /** Binds a path, or changes the propagation of a mount. */
  public static int mount(Path source, Path target, long flags) {
    try (Arena arena = Arena.ofConfined()) {
      return Linux.call("mount", name(arena, source), name(arena, target), 0, flags, 0);
    }
  }

  /** Mounts a new file system that needs no device. */
  public static int mount(String type, Path target, long flags, String options) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(type).address();
      long data = arena.allocateFrom(options).address();
      return Linux.call("mount", name, name(arena, target), name, flags, data);
    }
  }

  /** Names the folders by descriptors, because commas and colons have a meaning in the options. */
  public static int overlay(
      Path target, Path lower, Path upper, Path work, long flags, String options) {
    List<Integer> folders =
        Stream.of(lower, upper, work).map(each -> Linux.open(each, Linux.O_PATH)).toList();
    // Without volatile, a killed process would live on until Linux has synced the whole disk.
    String layers =
        "lowerdir=/proc/self/fd/%d,upperdir=/proc/self/fd/%d,workdir=/proc/self/fd/%d,volatile,"
            .formatted(folders.get(0), folders.get(1), folders.get(2));
    int result = mount("overlay", target, flags, layers + options);
    folders.stream().filter(folder -> folder >= 0).forEach(folder -> Linux.call("close", folder));
    return result;
  }

  /** Makes a mount read-only, and all below it. */
  public static int makeReadOnly(Path target) {
    try (Arena arena = Arena.ofConfined()) {
      long change = arena.allocateFrom(JAVA_LONG, MOUNT_ATTR_RDONLY, 0, 0, 0).address();
      return Linux.call(
          "syscall", SYS_MOUNT_SETATTR, AT_FDCWD, name(arena, target), AT_RECURSIVE, change, 32);
    }
  }

  /** Makes a mount the root, and detaches the old one. */
  public static void pivotRoot(Path root) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      // With "." for both, the old root ends up on top of the new one, and needs no folder.
      long here = arena.allocateFrom(".").address();
      Linux.require("chdir", name(arena, root));
      Linux.require("pivot_root", here, here);
      Linux.require("umount2", here, MNT_DETACH);
      Linux.require("chdir", arena.allocateFrom("/").address());
    }
  }

  /** Returns the address of a path as a string of C. */
  public static long name(Arena arena, Path path) {
    return arena.allocateFrom(JAVA_BYTE, RawPaths.bytes(path)).address();
  }
}
