package io.mq.ctl.point;

/**
 * Selects points by the first words of their names, or by all. A {@code *} stands for any text. So
 * {@code sync log} and {@code sync *} both match {@code sync log after write}.
 */
public record PointPattern(String text) {

  private static final int MAX_CHARS = 1_000;

  /** Throws an {@link IllegalArgumentException} unless the text can match a point. */
  public PointPattern {
    if (text.length() > MAX_CHARS) {
      throw new IllegalArgumentException(
          "a point has at most %d characters; got %d".formatted(MAX_CHARS, text.length()));
    }
    if (Point.Kind.of(text).isEmpty()) {
      throw new IllegalArgumentException(
          "a point begins with one of %s; got \"%s\", and mqctl chaos points lists them"
              .formatted(String.join(", ", Point.Kind.allVerbs()), text));
    }
  }

  public Point.Kind kind() {
    return Point.Kind.of(text).orElseThrow();
  }

  /** Needs no backtracking, so that no pattern can slow down the calls of a node. */
  public boolean matches(String name) {
    String words = name + " ";
    String[] parts = (text + " ").split("[*]", -1);
    int at = words.startsWith(parts[0]) ? parts[0].length() : -1;
    for (int i = 1; i < parts.length && at >= 0; i++) {
      int found = words.indexOf(parts[i], at);
      at = found < 0 ? -1 : found + parts[i].length();
    }
    return at >= 0;
  }
}
