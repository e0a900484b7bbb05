package io.mq.ctl.cluster.host;

import io.mq.ctl.os.linux.Linux;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A read lease of Linux on a file. A process that opens the file for writing waits until the lease
 * is closed, and for at most 45 seconds.
 */
public record FileLease(int descriptor) implements AutoCloseable {

  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_GETLEASE = 1025;
  private static final int F_RDLCK = 0;
  private static final int F_UNLCK = 2;

  /** Is ignored, unlike SIGIO, with which Linux would announce a writer. */
  private static final int SIGURG = 23;

  /** Returns a lease; empty if the file is open for writing, or if leases do not work here. */
  public static Optional<FileLease> take(Path file) {
    if (!System.getProperty("os.name").equals("Linux")) {
      return Optional.empty();
    }
    int descriptor = Linux.open(file, Linux.O_NONBLOCK);
    if (descriptor < 0) {
      return Optional.empty();
    }
    if (Linux.call("fcntl", descriptor, F_SETSIG, SIGURG) < 0
        || Linux.call("fcntl", descriptor, F_SETLEASE, F_RDLCK) < 0) {
      Linux.call("close", descriptor);
      return Optional.empty();
    }
    return Optional.of(new FileLease(descriptor));
  }

  /** Returns true if a writer has come. */
  public boolean isWanted() {
    return Linux.call("fcntl", descriptor, F_GETLEASE) != F_RDLCK;
  }

  @Override
  public void close() {
    Linux.call("fcntl", descriptor, F_SETLEASE, F_UNLCK);
    Linux.call("close", descriptor);
  }
}
