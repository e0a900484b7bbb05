package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.Words.Word;
import io.mq.shared.text.Suggestions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables of a script, such as <code>{name}</code>. Unknown names are left unchanged. */
final class Variables {

  private static final Pattern VARIABLE = Pattern.compile("\\{([A-Za-z][A-Za-z0-9_]*)\\}");

  private static final int MAX_UNKNOWN = 100;

  /**
   * The value of a variable.
   *
   * @param isPublic whether its source cannot yield a secret, so that a transcript may show it
   */
  record Value(String text, boolean isPublic) {}

  /**
   * A name in braces that is no variable. That is no error, because it may be meant as text.
   *
   * @param similar the variables that it resembles, in braces
   */
  record Unknown(String name, List<String> similar) {

    boolean isTypo() {
      return !similar.isEmpty();
    }

    String warning() {
      return "{" + name + "} is not a variable, so it stays as text" + Suggestions.ending(similar);
    }
  }

  private final Map<String, Value> values = new HashMap<>();

  void putAll(Variables other) {
    values.putAll(other.values);
  }

  Optional<Value> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  void put(String name, Value value) {
    values.put(name, value);
  }

  void remove(String name) {
    values.remove(name);
  }

  List<String> substitute(List<Word> words) {
    return words.stream()
        .map(word -> replace(word.text(), word.escapedBraces()::contains, true))
        .toList();
  }

  String substitute(String text) {
    return replace(text, _ -> false, true);
  }

  /** Returns a word with only the public values filled in. */
  String shown(Word word) {
    return replace(word.text(), word.escapedBraces()::contains, false);
  }

  /** Returns a line with only the public values filled in. */
  String shown(String line) {
    return replace(line, start -> line.startsWith("\\", start - 1), false);
  }

  /** Any other output may be a secret, such as a token or a message, however short it is. */
  static boolean printsOnlyNodes(List<Word> command) {
    return Keywords.commandName(command).equals("select");
  }

  List<Unknown> unknown(List<Word> words) {
    return words.stream()
        .flatMap(word -> unknown(word.text(), word.escapedBraces()::contains).stream())
        .limit(MAX_UNKNOWN)
        .toList();
  }

  List<Unknown> unknown(String text) {
    return unknown(text, _ -> false);
  }

  private List<Unknown> unknown(String text, Predicate<Integer> isEscaped) {
    return VARIABLE
        .matcher(text)
        .results()
        .filter(found -> !isEscaped.test(found.start()) && !values.containsKey(found.group(1)))
        .limit(MAX_UNKNOWN)
        .map(found -> new Unknown(found.group(1), similar(found.group(1))))
        .toList();
  }

  private List<String> similar(String name) {
    return Suggestions.of(name, values.keySet()).stream().map(it -> "{" + it + "}").toList();
  }

  boolean arePublic(List<Word> words) {
    return words.stream().map(this::shown).toList().equals(substitute(words));
  }

  private String replace(String text, Predicate<Integer> isEscaped, boolean withPrivate) {
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Matcher found = VARIABLE.matcher(text); found.find(); ) {
      Value value = values.get(found.group(1));
      if (value != null && (withPrivate || value.isPublic()) && !isEscaped.test(found.start())) {
        result.append(text, copied, found.start()).append(value.text());
        copied = found.end();
      }
      if (result.length() > Utf8Lines.MAX_LINE_BYTES) {
        throw new ScriptException(
            "with its variables, a word is longer than "
                + (Utf8Lines.MAX_LINE_BYTES >> 20)
                + " MiB");
      }
    }
    return result.append(text, copied, text.length()).toString();
  }
}
