package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.Words.Word;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds pipes, redirections and the like, which a system's shell has and ours does not. */
public final class Operators {

  /** Leaves out words that are likely to be text, such as {@code <xml>} and {@code a|b}. */
  private static final Pattern OPERATOR = Pattern.compile("[12&]?>.*|<[^>]*|\\|.*|&&?|;|\\$\\(.*");

  private Operators() {}

  /** Returns the first word of a line's command that looks like an operator and has no quotes. */
  public static Optional<String> first(String line) {
    List<Word> words = Words.scan(line).words();
    List<String> texts = words.stream().map(Word::text).toList();
    boolean hasGroups = texts.contains("partition");
    for (int i = Keywords.commandIndex(texts); i < words.size(); i++) {
      String text = texts.get(i);
      boolean isBare = line.substring(words.get(i).start(), words.get(i).end()).equals(text);
      boolean isOperator =
          OPERATOR.matcher(text).matches() || (text.endsWith(";") && i + 1 < words.size());
      if (isBare && isOperator && !(hasGroups && text.startsWith("|"))) {
        return Optional.of(text);
      }
    }
    return Optional.empty();
  }
}
