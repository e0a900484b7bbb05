package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.point.StableText;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.StringJoiner;

/**
 * The different words of a message, without its numbers and ids. A wrong count, a lost entry and a
 * doubled one add none, whereas the report of an error has words of its own.
 */
final class Words {

  /** Only the start of a message is read. */
  private static final int MAX_CHARS = 1 << 12;

  private static final int MAX_KEPT = 300;

  private final StringBuilder text = new StringBuilder();

  /** Takes the next bytes of the message, one in each character. */
  void add(String data) {
    text.append(data, 0, Math.min(data.length(), MAX_CHARS - text.length()));
  }

  /** Returns the first of those that another message lacks, with blanks between them. */
  String without(Words other) {
    Set<String> own = all();
    if (!own.isEmpty()) {
      own.removeAll(other.all());
    }
    StringJoiner kept = new StringJoiner(" ");
    own.stream().takeWhile(word -> kept.length() + word.length() < MAX_KEPT).forEach(kept::add);
    return kept.toString();
  }

  private Set<String> all() {
    Set<String> words = new LinkedHashSet<>();
    int from = 0;
    for (int to = 0; to <= text.length(); to++) {
      if (to == text.length() || !isOfWord(text.charAt(to))) {
        words.add(text.substring(from, to));
        from = to + 1;
      }
    }
    words.removeIf(word -> !isStable(word));
    return words;
  }

  /** The bytes beyond ASCII are the letters of other languages. */
  private static boolean isOfWord(char c) {
    return c > '~' || c == '-' || Character.isLetterOrDigit(c);
  }

  /** A hexadecimal number may have no digit. */
  private static boolean isStable(String word) {
    return word.chars().noneMatch(Character::isDigit)
        && word.chars().anyMatch(c -> c != '-' && Character.digit(c, 16) < 0)
        && !StableText.isRandom(word);
  }
}
