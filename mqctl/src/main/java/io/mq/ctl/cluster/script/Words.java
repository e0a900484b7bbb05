package io.mq.ctl.cluster.script;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Splits a line into words like a shell: at spaces outside of quotes. In double quotes, a backslash
 * escapes the next character ({@code \n} is a line feed); in single quotes, it is text. A {@code #}
 * at the start of a word begins a comment.
 */
public final class Words {

  /**
   * A word.
   *
   * @param quoted whether any part of it is quoted
   * @param start offset in the line
   * @param end offset of the character after it, including quotes
   * @param escapedBraces offsets in the text of the opening braces that followed a backslash
   */
  public record Word(String text, boolean quoted, int start, int end, Set<Integer> escapedBraces) {}

  /**
   * The words of a line that may be incomplete.
   *
   * @param openQuote the quote that is not closed, if any
   * @param endsInBackslash whether the line ends in an unescaped backslash
   * @param comment offset of the comment, or the length of the line
   */
  public record Scan(
      List<Word> words, Optional<Character> openQuote, boolean endsInBackslash, int comment) {}

  /** Only these separate words, as in a shell. Other spaces are text. */
  private static final String SPACES = " \t\r\n";

  private static final int MAX_WORDS = 10_000;

  private final String line;
  private final Set<Integer> escapedBraces = new HashSet<>();
  private final List<Word> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private Optional<Character> openQuote = Optional.empty();
  private boolean endsInBackslash;
  private boolean inWord;
  private boolean quoted;
  private int start;
  private int position;

  private Words(String line) {
    this.line = line;
  }

  /**
   * Returns the words of a complete line.
   *
   * @throws ScriptException if a quote is not closed, or there are too many words
   */
  public static List<Word> of(String line) {
    Scan scan = scan(line);
    if (scan.words().size() > MAX_WORDS) {
      throw new ScriptException("a line can have at most " + MAX_WORDS + " words");
    }
    if (scan.openQuote().isPresent()) {
      throw new ScriptException("missing closing " + scan.openQuote().get() + ": " + line.strip());
    }
    return scan.words();
  }

  /** Returns the words of a line that may be incomplete. */
  public static Scan scan(String line) {
    Words words = new Words(line);
    words.read();
    return new Scan(words.words, words.openQuote, words.endsInBackslash, words.position);
  }

  private void read() {
    while (position < line.length() && words.size() <= MAX_WORDS) {
      char c = line.charAt(position);
      if (c == '#' && !inWord) {
        break;
      }
      if (SPACES.indexOf(c) >= 0) {
        endWord();
        position++;
      } else if (c == '"' || c == '\'') {
        beginWord();
        position++;
        readQuoted(c);
      } else {
        beginWord();
        if (c == '\\' && position + 1 < line.length()) {
          c = escaped();
        } else if (c == '\\') {
          endsInBackslash = true;
        }
        word.append(c);
        position++;
      }
    }
    endWord();
  }

  private void readQuoted(char quote) {
    quoted = true;
    while (position < line.length() && line.charAt(position) != quote) {
      char c = line.charAt(position);
      if (quote == '"' && c == '\\' && position + 1 < line.length()) {
        c = escaped();
        c = c == 'n' ? '\n' : c;
      } else if (quote == '"' && c == '\\') {
        endsInBackslash = true;
      }
      word.append(c);
      position++;
    }
    if (position == line.length()) {
      openQuote = Optional.of(quote);
    } else {
      position++;
    }
  }

  /** Skips a backslash and returns the character behind it. */
  private char escaped() {
    position++;
    if (line.charAt(position) == '{') {
      escapedBraces.add(word.length());
    }
    return line.charAt(position);
  }

  private void beginWord() {
    if (!inWord) {
      inWord = true;
      start = position;
    }
  }

  private void endWord() {
    if (inWord) {
      words.add(new Word(word.toString(), quoted, start, position, Set.copyOf(escapedBraces)));
    }
    escapedBraces.clear();
    word.setLength(0);
    inWord = false;
    quoted = false;
  }
}
