package io.mq.ctl.cli.output;

/**
 * How text is printed.
 *
 * @param colored whether to use colors
 * @param terminal whether to escape control characters, which a terminal would interpret
 */
public record Style(boolean colored, boolean terminal) {

  /** For pipes and files: prints text unchanged. */
  static final Style PLAIN = new Style(false, false);

  private static final String RESET = "\u001b[0m";

  /** Formats text from messages, topics and logs. */
  public String text(String text) {
    return terminal ? escaped(text) : text;
  }

  /** Escapes control characters, except tabs and line feeds, like \\u001b. */
  public static String escaped(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c) && c != '\n' && c != '\t') {
        escaped
            .append("\\u00")
            .append(Character.forDigit(c >> 4, 16))
            .append(Character.forDigit(c & 15, 16));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  String heading(String text) {
    return color("\u001b[1m", text);
  }

  /** Formats the text of a script's {@code say}. */
  public String narration(String text) {
    return color("\u001b[36m", text);
  }

  /** Colors words that describe the state of a node or check. */
  public String state(String word) {
    return switch (word) {
      case "leader", "ok" -> color("\u001b[32m", word);
      case "down", "silent", "unreachable", "problem" -> color("\u001b[31m", word);
      case "paused", "candidate", "pre-candidate", "warning" -> color("\u001b[33m", word);
      default -> word;
    };
  }

  private String color(String code, String text) {
    return colored ? code + text + RESET : text;
  }
}
