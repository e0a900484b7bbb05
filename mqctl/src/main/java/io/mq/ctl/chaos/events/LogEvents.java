package io.mq.ctl.chaos.events;

import java.util.List;
import java.util.Optional;

/** What was found in the logs of the nodes. */
public final class LogEvents {

  private LogEvents() {}

  /**
   * The first line that has matched a pattern.
   *
   * @param time when it was read
   * @param words the line from the start of its match, which leaves out a time and a thread's name
   */
  public record BugLine(long time, String node, String pattern, String line, String words)
      implements Observation {}

  /**
   * Some lines were not compared with the patterns.
   *
   * @param pattern the one that was too slow, if that is known to be why
   * @param error why a log could not be read; empty if there was no time to read it
   */
  public record UnmatchedLines(long time, Optional<String> pattern, String error)
      implements Observation {}

  /**
   * The lines of one kind that a service has logged from one fault until the next.
   *
   * @param kind its node, and its text without numbers and ids
   * @param line the first of them
   * @param place in the code, if it is an exception with frames; or else empty
   */
  public record NewError(
      long time,
      long lastTime,
      String node,
      String kind,
      LogLine.Severity severity,
      String line,
      String place,
      int count)
      implements Observation {

    public NewError plus(NewError later) {
      return new NewError(
          time, later.lastTime, node, kind, severity, line, place, count + later.count);
    }
  }

  /** The kinds of errors that a run without faults has logged. */
  public record CalmErrors(long time, List<String> kinds) implements Observation {}
}
