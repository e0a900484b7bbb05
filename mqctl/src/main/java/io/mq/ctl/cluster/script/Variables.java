package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.Words.Word;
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

  /**
   * The value of a variable.
   *
   * @param isPublic whether its source cannot yield a secret, so that a transcript may show it
   */
  record Value(String text, boolean isPublic) {}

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
