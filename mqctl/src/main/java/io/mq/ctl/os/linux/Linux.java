package io.mq.ctl.os.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls the C library. On x86-64 and arm64, integers and pointers are all passed in registers of 64
 * bits, also to variadic functions, so one signature serves for all of them.
 */
@SuppressWarnings("restricted")
public final class Linux {

  // These values are the same on both architectures.
  public static final int ENOENT = 2;
  public static final int EINTR = 4;
  public static final int EIO = 5;
  public static final int EBADF = 9;
  public static final int EAGAIN = 11;
  public static final int ENOMEM = 12;
  public static final int EACCES = 13;
  public static final int EBUSY = 16;
  public static final int EXDEV = 18;
  public static final int EINVAL = 22;
  public static final int EFBIG = 27;
  public static final int ENOSPC = 28;
  public static final int EROFS = 30;
  public static final int ENOSYS = 38;
  public static final int EOVERFLOW = 75;
  public static final int EOPNOTSUPP = 95;
  public static final int SIGKILL = 9;
  public static final int SIGCONT = 18;
  public static final int O_ACCMODE = 3;
  public static final int O_WRONLY = 1;
  public static final int O_CREAT = 0x40;
  public static final int O_EXCL = 0x80;
  public static final int O_TRUNC = 0x200;
  public static final int O_APPEND = 0x400;
  public static final int O_NONBLOCK = 0x800;
  public static final int O_CLOEXEC = 0x80000;
  public static final int O_PATH = 0x200000;

  /** {@code O_SYNC} includes this bit. */
  public static final int O_DSYNC = 0x1000;

  public static final int O_SYNC = 0x101000;

  private static final int STATFS_BYTES = 120;
  private static final int ARGUMENTS = 6;
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
  private static final MethodHandle CALL =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
          Linker.Option.captureCallState("errno"));

  /** The switch makes two calls for each packet, which should not each need new memory. */
  private static final ThreadLocal<MemorySegment> STATES =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(STATE));

  private Linux() {}

  public static boolean has(String function) {
    return LINKER.defaultLookup().find(function).isPresent();
  }

  /** Returns the result of a function, or minus {@code errno} if the result is -1. */
  public static int call(String function, long... arguments) {
    MemorySegment address =
        FUNCTIONS.computeIfAbsent(function, name -> LINKER.defaultLookup().findOrThrow(name));
    long[] a = Arrays.copyOf(arguments, ARGUMENTS);
    MemorySegment state = STATES.get();
    try {
      int result = (int) CALL.invokeExact(address, state, a[0], a[1], a[2], a[3], a[4], a[5]);
      return result == -1 ? -state.get(JAVA_INT, ERRNO) : result;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }

  /** Opens a file that no child inherits. Returns its descriptor, or minus {@code errno}. */
  public static int open(Path file, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return call("open", MountCalls.name(arena, file), flags | O_CLOEXEC);
    }
  }

  /** Returns those of the events that a descriptor has now, and any error. Works on macOS, too. */
  public static int poll(int descriptor, int events) {
    try (Arena arena = Arena.ofConfined()) {
      // In a pollfd, the events that were asked for and those that came are two shorts.
      MemorySegment pollfd = arena.allocateFrom(JAVA_INT, descriptor, events);
      return call("poll", pollfd.address(), 1, 0) > 0 ? pollfd.getAtIndex(JAVA_INT, 1) >>> 16 : 0;
    }
  }

  /** Returns the magic number of the file system that holds a file. */
  public static long fileSystemType(Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment statfs = arena.allocate(STATFS_BYTES, Long.BYTES);
      require("statfs", MountCalls.name(arena, file), statfs.address());
      return statfs.get(JAVA_LONG, 0);
    }
  }

  /** Returns the result of a function that must succeed. */
  public static int require(String function, long... arguments) throws IOException {
    int result = call(function, arguments);
    if (result < 0) {
      throw new IOException(function + " failed with errno " + -result);
    }
    return result;
  }
}
