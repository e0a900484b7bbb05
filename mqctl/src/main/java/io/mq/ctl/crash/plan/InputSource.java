package io.mq.ctl.crash.plan;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A descriptor that mqctl shares with its caller. Looking at its bytes and consuming them are
 * separate steps, and neither blocks.
 */
record InputSource(int descriptor, Kind kind, long offset) {

  static final InputSource NONE = new InputSource(-1, Kind.NONE, 0);

  private static final int CHUNK_BYTES = 1 << 16;
  private static final int S_IFMT = 0xf000;
  private static final int S_IFIFO = 0x1000;
  private static final int S_IFSOCK = 0xc000;
  private static final int MSG_PEEK = 2;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int SPLICE_F_NONBLOCK = 2;
  private static final int SEEK_CUR = 1;
  private static final int POLLIN = 1;

  enum Kind {
    NONE,
    /** Also a device. */
    FILE,
    PIPE,
    SOCKET
  }

  static InputSource of(int descriptor) {
    Caller self = new Caller(ProcessHandle.current().pid());
    try {
      // If the descriptor was closed, the JVM has opened its own classes with that number.
      Path modules = Path.of(System.getProperty("java.home"), "lib", "modules");
      if (Files.exists(modules) && Files.isSameFile(self.descriptor(descriptor), modules)) {
        return NONE;
      }
      Caller.OpenFile open = self.openFile(descriptor);
      int mode = (int) Files.getAttribute(self.descriptor(descriptor), "unix:mode");
      Kind kind =
          switch (mode & S_IFMT) {
            case S_IFIFO -> Kind.PIPE;
            case S_IFSOCK -> Kind.SOCKET;
            default -> Kind.FILE;
          };
      return new InputSource(descriptor, kind, open.position());
    } catch (IOException e) {
      return NONE; // It is closed.
    }
  }

  /** Returns true for a pipe or a socket, which shows further bytes only as earlier ones go. */
  boolean isStream() {
    return kind == Kind.PIPE || kind == Kind.SOCKET;
  }

  /**
   * Returns the first bytes that wait in a stream, which are none while it is silent. Returns
   * nothing if it has ended, or is open only for writing.
   */
  Optional<byte[]> peek() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment chunk = arena.allocate(CHUNK_BYTES);
      int length =
          kind == Kind.PIPE
              ? peekInPipe(arena, chunk)
              : Linux.call(
                  "recv", descriptor, chunk.address(), CHUNK_BYTES, MSG_PEEK | MSG_DONTWAIT);
      return length > 0 || length == -Linux.EAGAIN || length == -Linux.EINTR
          ? Optional.of(chunk.asSlice(0, Math.max(length, 0)).toArray(JAVA_BYTE))
          : Optional.empty();
    }
  }

  private int peekInPipe(Arena arena, MemorySegment chunk) throws IOException {
    MemorySegment ends = arena.allocate(JAVA_INT, 2);
    Linux.require("pipe2", ends.address(), Linux.O_CLOEXEC);
    int[] spare = ends.toArray(JAVA_INT);
    try {
      int length = Linux.call("tee", descriptor, spare[1], CHUNK_BYTES, SPLICE_F_NONBLOCK);
      return length <= 0 ? length : Linux.require("read", spare[0], chunk.address(), length);
    } finally {
      Linux.call("close", spare[0]);
      Linux.call("close", spare[1]);
    }
  }

  /** Returns what can be seen without consuming it. Of a file, that ends soon after a limit. */
  Bytes visible(long limit) throws IOException {
    if (isStream()) {
      return peek().map(Bytes::of).orElse(Bytes.EMPTY);
    }
    Bytes bytes = Bytes.EMPTY;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment chunk = arena.allocate(CHUNK_BYTES);
      while (kind == Kind.FILE && bytes.size() <= limit && isReady()) {
        int length =
            Linux.call("pread", descriptor, chunk.address(), CHUNK_BYTES, offset + bytes.size());
        if (length <= 0) {
          break;
        }
        bytes = bytes.write(bytes.size(), chunk.toArray(JAVA_BYTE), length);
      }
    }
    return bytes;
  }

  /** Consumes bytes that have been seen. */
  void consume(long length) {
    if (length > 0 && kind == Kind.FILE) {
      Linux.call("lseek", descriptor, length, SEEK_CUR);
    } else if (length > 0 && isReady()) {
      try (Arena arena = Arena.ofConfined()) {
        Linux.call("read", descriptor, arena.allocate(length).address(), length);
      }
    }
  }

  /** A device may have nothing to read, and another process may have emptied a stream. */
  private boolean isReady() {
    return Linux.poll(descriptor, POLLIN) != 0;
  }
}
