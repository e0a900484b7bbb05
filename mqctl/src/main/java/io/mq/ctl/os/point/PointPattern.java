package io.mq.ctl.os.point;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects points by the first words of their names, or by all. A {@code *} stands for any text. So
 * {@code sync log} and {@code sync *} both match {@code sync log after write}. Alternatives of one
 * kind are joined by {@link #OR}.
 */
public final class PointPattern {

  public static final String OR = " | ";

  private static final int MAX_CHARS = 20_000;

  private final String text;
  private final Point.Kind kind;

  /** For each alternative, the texts between its stars. */
  private final List<List<String>> alternatives = new ArrayList<>();

  /** Throws an {@link IllegalArgumentException} unless the text can match a point. */
  public PointPattern(String text) {
    if (text.length() > MAX_CHARS) {
      throw new IllegalArgumentException(
          "a point has at most %d characters; got %d".formatted(MAX_CHARS, text.length()));
    }
    this.text = text;
    kind = kindOf(text);
    for (String each : text.split(Pattern.quote(OR), -1)) {
      if (kindOf(each) != kind) {
        throw new IllegalArgumentException(
            "alternatives must all be calls, messages or log lines; got \"" + text + '"');
      }
      alternatives.add(List.of((each + " ").split("[*]", -1)));
    }
  }

  private static Point.Kind kindOf(String text) {
    return Point.Kind.of(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "a point begins with one of %s; got \"%s\", and mqctl chaos points lists them"
                    .formatted(String.join(", ", Point.Kind.allVerbs()), text)));
  }

  public String text() {
    return text;
  }

  public Point.Kind kind() {
    return kind;
  }

  public boolean matches(String name) {
    String words = name + " ";
    return alternatives.stream().anyMatch(parts -> matches(parts, words));
  }

  /** Needs no backtracking, so that no pattern can slow down the calls of a node. */
  private static boolean matches(List<String> parts, String words) {
    int at = words.startsWith(parts.getFirst()) ? parts.getFirst().length() : -1;
    for (int i = 1; i < parts.size() && at >= 0; i++) {
      int found = words.indexOf(parts.get(i), at);
      at = found < 0 ? -1 : found + parts.get(i).length();
    }
    return at >= 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PointPattern pattern && text.equals(pattern.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
