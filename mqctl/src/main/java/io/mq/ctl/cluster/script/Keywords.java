package io.mq.ctl.cluster.script;

import java.util.List;

/**
 * The keywords of {@link Interpreter}. Completion and highlighting skip them to find the command of
 * a line.
 */
public final class Keywords {

  /** The words by which {@code expect} knows that {@code when} has found no answer. */
  public static final String UNDECIDED = "is undecided";

  public static final List<String> ALL =
      List.of("echo", "say", "sleep", "let", "repeat", "expect", "within", "timeout", "background");

  private static final int NO_COMMAND = Integer.MAX_VALUE;

  private Keywords() {}

  /**
   * Returns the index of the first word of the command. It is larger than the number of words if
   * the line cannot contain a command.
   */
  public static int commandIndex(List<String> words) {
    int index = 0;
    while (index < words.size()) {
      int skip = wordsToSkip(words.subList(index, words.size()));
      if (skip == 0 || skip == NO_COMMAND) {
        return skip == 0 ? index : NO_COMMAND;
      }
      index += skip;
    }
    return index;
  }

  /** Returns the name of the command that follows the keywords, or an empty string. */
  static String commandName(List<Words.Word> words) {
    int index = commandIndex(words.stream().map(Words.Word::text).toList());
    return index < words.size() ? words.get(index).text() : "";
  }

  private static int wordsToSkip(List<String> words) {
    return switch (words.getFirst()) {
      case "echo", "say", "sleep" -> NO_COMMAND;
      case "let", "repeat", "within", "timeout" -> 2;
      case "background", "mqctl" -> 1;
      case "wait" -> words.size() > 1 && words.get(1).equals("background") ? NO_COMMAND : 0;
      case "expect" -> {
        String kind = words.size() > 1 ? words.get(1) : "";
        yield kind.equals("exit") || kind.equals("contains") ? 3 : 2;
      }
      default -> 0;
    };
  }
}
