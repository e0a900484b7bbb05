package io.mq.ctl.chaos.events;

import java.util.regex.Pattern;

/** Cleans the lines of a service's log. */
public final class LogLine {

  /** How plainly a line says that something has gone wrong. Saved runs have these names. */
  public enum Severity {
    WARNING,
    ERROR,
    EXCEPTION,
    /** An exception has ended a thread or a task. */
    UNCAUGHT
  }

  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]");
  private static final Pattern CONTROL = Pattern.compile("\\p{C}");

  private LogLine() {}

  /** Returns a line without its colours and control characters. */
  public static String printable(String line) {
    return CONTROL.matcher(withoutColours(line)).replaceAll(" ").stripTrailing();
  }

  public static String withoutColours(String line) {
    return COLOUR.matcher(line).replaceAll("");
  }
}
