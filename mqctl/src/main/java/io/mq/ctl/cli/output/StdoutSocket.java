package io.mq.ctl.cli.output;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Stdout as a socket of Linux, which Node.js and ksh give a program in place of a pipe. It counts
 * what it holds in buffers instead of bytes, so it can only tell whether all was read.
 */
final class StdoutSocket {

  private static final int STDOUT = 1;
  private static final long SIOCOUTQ = 0x5411;

  private StdoutSocket() {}

  /** Returns whether the reader has taken all that was written. */
  static boolean isAllRead() {
    // A reader that ends empties the socket too, but Linux first marks it with an error.
    return isEmpty() && !ReaderWatch.hasStdoutFailed();
  }

  private static boolean isEmpty() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment held = arena.allocate(JAVA_INT);
      int result = Linux.call("ioctl", STDOUT, SIOCOUTQ, held.address());
      // A kind of socket that does not tell is like a file: what was written counts as read.
      return result != 0 || held.get(JAVA_INT, 0) == 0;
    }
  }
}
