package io.mq.ctl.os.clock;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * The memory of a thread, with the permissions that its own system calls would meet. Unlike {@code
 * /proc/PID/mem}, it stays accessible in a sandbox after the process has changed its user.
 */
record Memory(int thread) {

  static final int EFAULT = 14;

  /** Returns words, or nothing if the address is bad. */
  Optional<long[]> read(long address, int words) throws IOException {
    return transfer("process_vm_readv", address, new long[words]);
  }

  /** Writes words unless the address is null. Returns 0, or minus {@code EFAULT} if it is bad. */
  int writeUnlessNull(long address, long... words) throws IOException {
    return address == 0 || transfer("process_vm_writev", address, words).isPresent() ? 0 : -EFAULT;
  }

  private Optional<long[]> transfer(String function, long address, long[] words)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocateFrom(JAVA_LONG, words);
      long here = arena.allocateFrom(JAVA_LONG, buffer.address(), buffer.byteSize()).address();
      long there = arena.allocateFrom(JAVA_LONG, address, buffer.byteSize()).address();
      int result = Linux.call(function, thread, here, 1, there, 1, 0);
      if (result < 0 && result != -EFAULT) {
        throw new IOException(
            "access to its memory is denied, as for a process that changes its user or is not"
                + " dumpable");
      }
      return result == buffer.byteSize()
          ? Optional.of(buffer.toArray(JAVA_LONG))
          : Optional.empty();
    }
  }
}
