package io.mq.ctl.support;

import java.util.List;

/** Shortens a line of another program's output, so that a sentence can quote it. */
public final class Excerpt {

  private static final int MAX_CHARACTERS = 200;

  private Excerpt() {}

  /** Returns the line, or its start and three dots. It never cuts a character in half. */
  public static String of(String line) {
    return of(line, MAX_CHARACTERS);
  }

  /** Does the same with another limit. */
  public static String of(String line, int limit) {
    return line.codePointCount(0, line.length()) <= limit
        ? line
        : line.substring(0, line.offsetByCodePoints(0, limit)) + "...";
  }

  /** Returns words such as "a, b and c". */
  public static String and(List<String> names) {
    return names.size() < 2
        ? String.join("", names)
        : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
  }

  /** Returns words such as "a, b and 3 more". */
  public static String some(List<String> names, int limit) {
    return some(names, limit, names.size());
  }

  public static String some(List<String> names, int limit, int count) {
    return String.join(", ", names.subList(0, Math.min(limit, names.size())))
            .replaceAll("\\p{Cc}", "?")
        + (count > limit ? " and " + (count - limit) + " more" : "");
  }
}
