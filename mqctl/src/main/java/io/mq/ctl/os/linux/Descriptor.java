package io.mq.ctl.os.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file descriptor of this process. */
public record Descriptor(int number) implements AutoCloseable {

  private static final int PIDFD_OPEN = 434;
  private static final int PIDFD_GETFD = 438;
  private static final int KCMP = 312;
  private static final int KCMP_FILE = 0;
  private static final int ESRCH = 3;
  private static final long PID = ProcessHandle.current().pid();

  /**
   * Takes hold of a folder or namespace. A path through another process's entry in {@code /proc}
   * would lead to the real files once its pid is used again, and so would one in which a link has
   * appeared.
   */
  public static Descriptor open(Path path) throws IOException {
    int number = Linux.open(path, Linux.O_PATH);
    if (number < 0) {
      throw new IOException("cannot open " + path + ": errno " + -number);
    }
    return new Descriptor(number);
  }

  /** Duplicates a descriptor of another process. Returns nothing if either is gone. */
  public static Optional<Descriptor> copy(long process, long number) throws IOException {
    int result = Linux.call("syscall", PIDFD_OPEN, process, 0);
    if (result >= 0) {
      try (Descriptor handle = new Descriptor(result)) {
        result = Linux.call("syscall", PIDFD_GETFD, handle.number(), number, 0);
      }
    }
    if (result < 0 && result != -ESRCH && result != -Linux.EBADF) {
      throw new IOException("pidfd_getfd failed with errno " + -result);
    }
    return result < 0 ? Optional.empty() : Optional.of(new Descriptor(result));
  }

  /** Returns a link to it, which children can use too. */
  public Path path() {
    return Path.of("/proc/" + PID + "/fd/" + number);
  }

  /** Returns a path to the folder that does not end in a link. */
  public Path folder() {
    return path().resolve(".");
  }

  /** Returns the lines of {@code /proc/self/fdinfo}. */
  public String info() throws IOException {
    return Files.readString(Path.of("/proc/self/fdinfo/" + number));
  }

  /** Returns true if both stand for the same open file. */
  public boolean isSameAs(Descriptor other) throws IOException {
    return Linux.require("syscall", KCMP, PID, PID, KCMP_FILE, number, other.number) == 0;
  }

  @Override
  public void close() {
    Linux.call("close", number);
  }
}
