package io.mq.ctl.support;

import java.util.List;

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
  private final String problem;
  private final transient List<String> output;
  private boolean hasProcessExited;

  private ClusterException(Kind kind, String message) {
    this(kind, message, message, List.of());
  }

  private ClusterException(Kind kind, String message, String problem, List<String> output) {
    super(message);
    this.kind = kind;
    this.problem = problem;
    this.output = output;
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

  /** Returns the same failure, followed by the last lines of the program that it is about. */
  public ClusterException quoting(List<String> lines) {
    return with(getMessage() + quote(lines), lines);
  }

  /** Returns a sentence with the last lines of a program, for the end of a message. */
  public static String quote(List<String> lines) {
    return lines.isEmpty()
        ? " It printed nothing."
        : " Its output:\n  " + String.join("\n  ", lines);
  }

  /** Returns what has failed, without the output and the advice that were added to the message. */
  public String problem() {
    return problem;
  }

  /** Returns the lines of a program that the message quotes. */
  public List<String> output() {
    return output;
  }

  public ClusterException withMessage(String message) {
    return with(message, output);
  }

  private ClusterException with(String message, List<String> lines) {
    ClusterException reworded = new ClusterException(kind, message, problem, lines);
    reworded.hasProcessExited = hasProcessExited;
    reworded.setStackTrace(getStackTrace());
    return reworded;
  }

  /** Returns the kind of failure. */
  public Kind kind() {
    return kind;
  }
}
