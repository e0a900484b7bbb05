package io.mq.ctl.os.point;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Selects points by the first words of their names, or by all. A {@code *} stands for any text. So
 * {@code sync log} and {@code sync *} both match {@code sync log after write}. Alternatives of one
 * kind are joined by {@link #OR}.
 *
 * <p>A route also selects the routes below it, and a command of SQL selects it for each table,
 * unless a {@code $} follows. See {@link MessageName}.
 */
public final class PointPattern {

  public static final String OR = " | ";

  private static final int MAX_CHARS = 20_000;

  private final String text;
  private final Point.Kind kind;

  /**
   * One of the alternatives.
   *
   * @param texts those between its stars
   * @param anyParts the positions at which its route has {@link MessageName#ANY_PART}
   */
  private record Alternative(List<String> texts, List<Integer> anyParts) {

    static Alternative of(String text) {
      List<String> parts =
          MessageName.ofRoute(text.replace(MessageName.STOP, ""))
              .map(MessageName::parts)
              .orElse(List.of());
      return new Alternative(
          List.of((text + " ").split("[*]", -1)),
          IntStream.range(0, parts.size())
              .filter(at -> parts.get(at).equals(MessageName.ANY_PART))
              .boxed()
              .toList());
    }

    boolean matches(MessageName whole) {
      MessageName name = whole;
      for (int at : anyParts) {
        name = at < name.parts().size() ? name.withAnyPart(at) : name;
      }
      return name.spellings().stream().anyMatch(this::begins);
    }

    /** Needs no backtracking, so that no pattern can slow down the calls of a node. */
    boolean begins(String name) {
      String words = name + " ";
      int at = words.startsWith(texts.getFirst()) ? texts.getFirst().length() : -1;
      for (int i = 1; i < texts.size() && at >= 0; i++) {
        int found = words.indexOf(texts.get(i), at);
        at = found < 0 ? -1 : found + texts.get(i).length();
      }
      return at >= 0;
    }
  }

  private final List<Alternative> alternatives = new ArrayList<>();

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
      alternatives.add(Alternative.of(each));
    }
  }

  /** Returns the pattern for a name, which selects neither longer routes nor other tables. */
  public static PointPattern exactly(String name) {
    return new PointPattern(MessageName.of(name).map(MessageName::exactly).orElse(name));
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
    Optional<MessageName> message =
        kind == Point.Kind.MESSAGE ? MessageName.of(name) : Optional.empty();
    return alternatives.stream()
        .anyMatch(each -> message.map(each::matches).orElseGet(() -> each.begins(name)));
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
