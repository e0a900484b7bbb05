package io.mq.ctl.crash.drive.record;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.OptionalLong;

/** Looks at the file or pipe from which a call such as {@code splice} takes what it writes. */
final class CopySource {

  private static final int SPLICE_F_NONBLOCK = 2;
  private static final int FIONREAD = 0x541b;

  private CopySource() {}

  /** Returns the most that a write can get from its source now; empty if it would wait for more. */
  static OptionalLong available(Held held) throws IOException {
    Caller caller = new Caller(held.thread());
    return switch (held.call().orElseThrow()) {
      case SENDFILE -> inFile(caller, held.argument(1), held.argument(2));
      case COPY_FILE_RANGE -> inFile(caller, held.argument(0), held.argument(1));
      case SPLICE -> {
        OptionalLong bytes = inPipe(caller, held.argument(0));
        boolean returnsAtOnce =
            bytes.isPresent()
                || (held.argument(5) & SPLICE_F_NONBLOCK) != 0
                || (caller.openFile(held.argument(0)).flags() & Linux.O_NONBLOCK) != 0
                || caller.hasSignal();
        yield returnsAtOnce ? OptionalLong.of(bytes.orElse(0)) : bytes;
      }
      default -> OptionalLong.of(Long.MAX_VALUE);
    };
  }

  private static OptionalLong inFile(Caller caller, long descriptor, long offsetAddress)
      throws IOException {
    Optional<Target> file = caller.file(descriptor);
    if (file.isEmpty()) {
      return OptionalLong.of(Long.MAX_VALUE);
    }
    long offset =
        offsetAddress == 0
            ? caller.openFile(descriptor).position()
            : caller.read(offsetAddress, Long.BYTES).getLong();
    return OptionalLong.of(Math.max(0, file.get().size() - offset));
  }

  /** {@code tee} tells an empty pipe from one that has ended, and takes nothing out of it. */
  private static OptionalLong inPipe(Caller caller, long descriptor) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment numbers = arena.allocate(JAVA_INT, 2);
      Linux.require("pipe2", numbers.address(), Linux.O_CLOEXEC);
      int[] spare = numbers.toArray(JAVA_INT);
      long name = arena.allocateFrom(caller.descriptor(descriptor).toString()).address();
      int pipe = Linux.call("open", name, Linux.O_NONBLOCK | Linux.O_CLOEXEC);
      try {
        int copied = Linux.call("tee", pipe, spare[1], 1, SPLICE_F_NONBLOCK);
        if (copied == -Linux.EAGAIN) {
          return OptionalLong.empty();
        }
        boolean isKnown =
            copied >= 0 && Linux.call("ioctl", pipe, FIONREAD, numbers.address()) == 0;
        return OptionalLong.of(isKnown ? numbers.get(JAVA_INT, 0) : Long.MAX_VALUE);
      } finally {
        for (int each : new int[] {pipe, spare[0], spare[1]}) {
          Linux.call("close", each);
        }
      }
    }
  }
}
