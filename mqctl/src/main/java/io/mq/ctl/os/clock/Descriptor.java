package io.mq.ctl.os.clock;

import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file descriptor of this process. */
record Descriptor(int number) implements AutoCloseable {

  private static final int PIDFD_OPEN = 434;
  private static final int PIDFD_GETFD = 438;
  private static final int KCMP = 312;
  private static final int KCMP_FILE = 0;
  private static final int ESRCH = 3;
  private static final int EBADF = 9;

  /** Duplicates a descriptor of another process. Returns nothing if either is gone. */
  static Optional<Descriptor> copy(long process, long number) throws IOException {
    int result = Linux.call("syscall", PIDFD_OPEN, process, 0);
    if (result >= 0) {
      try (Descriptor handle = new Descriptor(result)) {
        result = Linux.call("syscall", PIDFD_GETFD, handle.number(), number, 0);
      }
    }
    if (result < 0 && result != -ESRCH && result != -EBADF) {
      throw new IOException("pidfd_getfd failed with errno " + -result);
    }
    return result < 0 ? Optional.empty() : Optional.of(new Descriptor(result));
  }

  Path path() {
    return Path.of("/proc/self/fd/" + number);
  }

  /** Returns the lines of {@code /proc/self/fdinfo}. */
  String info() throws IOException {
    return Files.readString(Path.of("/proc/self/fdinfo/" + number));
  }

  /** Returns true if both stand for the same open file. */
  boolean isSameAs(Descriptor other) throws IOException {
    long self = ProcessHandle.current().pid();
    return Linux.require("syscall", KCMP, self, self, KCMP_FILE, number, other.number) == 0;
  }

  @Override
  public void close() {
    Linux.call("close", number);
  }
}
