package io.mq.ctl.support;

/** An operation has failed. The message is for the user and says what to do. */
public final class ClusterException extends RuntimeException {

  /** Determines the exit code. */
  public enum Kind {
    /** The request was wrong. */
    USAGE,
    /** The operation failed. */
    FAILED,
    /** No node answered, or no leader was elected in time. */
    UNREACHABLE,
    /** The operation timed out, and may have taken effect in part. */
    UNKNOWN
  }

  private final Kind kind;
  private boolean hasProcessExited;

  private ClusterException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** The request was wrong. */
  public static ClusterException usage(String message) {
    return new ClusterException(Kind.USAGE, message);
  }

  /** The operation failed. */
  public static ClusterException failed(String message) {
    return new ClusterException(Kind.FAILED, message);
  }

  /** No node answered, or no leader was elected in time. */
  public static ClusterException unreachable(String message) {
    return new ClusterException(Kind.UNREACHABLE, message);
  }

  /** The operation timed out, and may have taken effect in part. */
  public static ClusterException unknown(String message) {
    return new ClusterException(Kind.UNKNOWN, message);
  }

  /** A program was started, and has ended at once. */
  public static ClusterException exited(String message) {
    ClusterException failure = failed(message);
    failure.hasProcessExited = true;
    return failure;
  }

  public boolean hasProcessExited() {
    return hasProcessExited;
  }

  public ClusterException withMessage(String message) {
    ClusterException reworded = new ClusterException(kind, message);
    reworded.hasProcessExited = hasProcessExited;
    reworded.setStackTrace(getStackTrace());
    return reworded;
  }

  /** Returns the kind of failure. */
  public Kind kind() {
    return kind;
  }
}
