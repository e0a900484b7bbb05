package io.mq.node.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** The data directory is in use by another process, or twice by this one. */
public final class DirectoryLockedException extends IOException {

  DirectoryLockedException(Path directory, Throwable cause) {
    super(
        "the data directory "
            + directory
            + " is in use by another process; stop that one or choose another directory",
        cause);
  }
}
