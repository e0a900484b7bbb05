package io.mq.node.storage;

import java.io.IOException;

/**
 * A write or force has failed, now or earlier. The contents of the disk are unknown, and a later
 * force could report success for lost data (lesson 14). The log rejects all further operations and
 * the node must stop.
 */
public final class LogFailedException extends IOException {

  /** Creates the exception with the first failure as its cause. */
  public LogFailedException(IOException first) {
    super(
        "the log cannot be written any more and the node must stop: " + first.getMessage(), first);
  }
}
