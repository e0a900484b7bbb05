package io.mq.ctl.crash.events;

import java.util.List;
import java.util.regex.Pattern;

/** What calls have in common when they come from the same line of a program. */
public final class Shapes {

  /** Counters, hexadecimal ids, and the random part that mkstemp adds. */
  private static final Pattern VARYING =
      Pattern.compile(
          "(?<=[._-])(?=[a-zA-Z0-9]{0,5}[A-Z0-9])[a-zA-Z0-9]{6,10}\\b|[0-9a-f]{8,}|\\d+");

  private Shapes() {}

  public static String of(Call call) {
    return switch (call) {
      case Call.Print _ -> "print";
      case Call.Write write -> "write " + of(write.path());
      default -> of(call.text());
    };
  }

  public static String of(String text) {
    return VARYING.matcher(text).replaceAll("#");
  }

  /** Returns the shape of a call together with those of its two neighbours. */
  static String around(List<Call> calls, int index) {
    StringBuilder shape = new StringBuilder();
    for (int i = index - 1; i <= index + 1; i++) {
      shape.append(i < 0 || i >= calls.size() ? "" : of(calls.get(i))).append('\n');
    }
    return shape.toString();
  }
}
