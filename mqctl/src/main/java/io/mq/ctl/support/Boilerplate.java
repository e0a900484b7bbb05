package io.mq.ctl.support;

import java.util.regex.Pattern;

/**
 * Knows the lines that runtimes, launchers and test runners print whatever has failed. Unrelated
 * bugs share them, so none can be the cause of a failure. The patterns also match the form that an
 * accepted entry has, with {@code #} for a number or a star.
 */
public final class Boilerplate {

  private static final Pattern LINE =
      Pattern.compile(
          String.join("|", Resources.entries(Boilerplate.class, "boilerplate.txt").toList()));

  private static final Pattern BANNER =
      Pattern.compile(
          "(?i)(?!.*(error|exception|fail|fatal|panic|unable|not|n't|stop)).*\\b(listening (on|at)"
              + "|running (on|at) https?|serving http on|ready to accept connections)\\b.*");

  private Boilerplate() {}

  /** Returns true for a server's greeting, which is still its last line if it dies in silence. */
  public static boolean isBanner(String line) {
    return BANNER.matcher(line).matches();
  }

  /** Returns true for such a line, and for a frame. */
  public static boolean matches(String line) {
    return LINE.matcher(line.strip()).matches() || Frame.isFrame(line);
  }
}
