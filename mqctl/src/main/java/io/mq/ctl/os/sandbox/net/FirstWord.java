package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.point.StableText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds what a request is about, in protocols that begin with text. */
final class FirstWord {

  /** No more of a request is looked at. */
  static final int MAX_BYTES = 384;

  /** A line of text, or a command of Redis. */
  private static final Pattern WORD =
      Pattern.compile("(?:[*][0-9]+\\r\\n[$][0-9]+\\r\\n)?([A-Za-z][A-Za-z_.-]{1,23})(?:\\s|$)");

  private static final Pattern INTERIM = Pattern.compile("HTTP/1[.]1 10[023] ");

  private FirstWord() {}

  /**
   * Returns true for an answer such as {@code 100 Continue}, unless the real one is right behind
   * it.
   */
  static boolean isInterim(String start) {
    return INTERIM.matcher(start).lookingAt() && !start.contains("\r\n\r\nHTTP/");
  }

  /** Returns a text such as {@code POST /orders/#/charge} or {@code SET}, or an empty one. */
  static String of(String start) {
    return HttpRoute.of(start).orElseGet(() -> command(start));
  }

  private static String command(String start) {
    Matcher word = WORD.matcher(start);
    return word.lookingAt() ? StableText.of(word.group(1)) : "";
  }
}
