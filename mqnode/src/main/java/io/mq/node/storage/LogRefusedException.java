package io.mq.node.storage;

import java.io.IOException;

/**
 * The node cannot use this data directory. Nothing in it was changed. The message is meant for the
 * user.
 */
public final class LogRefusedException extends IOException {

  /** Why a directory is refused. */
  public enum Reason {
    /** It belongs to another cluster. */
    OTHER_CLUSTER,
    /** It belongs to another node of this cluster. */
    OTHER_NODE,
    /** It was written by another version of the program. */
    OTHER_FORMAT,
    /** Required files are missing (lesson 25). */
    MISSING_FILES,
    /** It is damaged and no other node can repair it. */
    DAMAGED,
    /** It has never been initialized. */
    NOT_CREATED,
    /** It is already initialized. */
    ALREADY_CREATED
  }

  private final Reason reason;

  /** Creates the exception with a message for the user. */
  public LogRefusedException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /**
   * Returns the exception for data that is too new for this version of mq.
   *
   * @param what the data and its format
   */
  public static LogRefusedException newerFormat(String what, int newestFormat) {
    return new LogRefusedException(
        Reason.OTHER_FORMAT,
        what
            + ", and this version of mq supports formats up to "
            + newestFormat
            + "; start the node with the version of the other nodes");
  }

  /** Returns the reason. */
  public Reason reason() {
    return reason;
  }
}
