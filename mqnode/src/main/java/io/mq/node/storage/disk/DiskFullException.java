package io.mq.node.storage.disk;

import java.io.IOException;

/**
 * The disk has no room for a write. No data was written, so the log stays usable and the write can
 * be retried later.
 */
public final class DiskFullException extends IOException {

  /** Creates the exception from the space needed and the space available. */
  public DiskFullException(long neededBytes, long usableBytes) {
    super(
        "the disk is full: "
            + neededBytes
            + " bytes are needed, "
            + usableBytes
            + " are free; free some space and try again");
  }

  /** Creates the exception for a file that could not be created. */
  public DiskFullException(String file, IOException cause) {
    super(
        "the disk is full: it has no space or no inode for the file "
            + file
            + "; delete other files and try again",
        cause);
  }

  /** Creates the exception for a file that could not grow. */
  public DiskFullException(String reason) {
    super(reason);
  }
}
