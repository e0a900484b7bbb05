package io.mq.junit;

/**
 * Thrown by a {@link Client} to say that an operation had no effect and never will. If it takes
 * effect after all, that is reported as a violation. So throw it only for errors that the system
 * documents as definite, and for requests that were never sent.
 */
public final class Refused extends Exception {

  /** Creates a refusal. The reason appears in the history and the report. */
  public Refused(String reason) {
    super(reason);
  }
}
