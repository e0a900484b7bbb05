package io.mq.ctl.cli.shell;

import io.mq.ctl.cluster.script.Words;
import io.mq.ctl.cluster.script.Words.Scan;
import io.mq.ctl.cluster.script.Words.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.Parser.ParseContext;

/**
 * Splits typed lines into words like scripts do. A line with an open quote or a backslash at its
 * end continues on the next line.
 */
final class LineParser implements Parser {

  @Override
  public ParsedLine parse(String line, int cursor, ParseContext context) {
    Scan scan = Words.scan(line);
    if (context == ParseContext.ACCEPT_LINE || context == ParseContext.SECONDARY_PROMPT) {
      requireComplete(line, scan);
    }
    List<String> words = new ArrayList<>();
    for (Word word : scan.words()) {
      if (word.start() > cursor) {
        break;
      }
      words.add(word.text());
      if (cursor <= word.end()) {
        Scan typed = Words.scan(line.substring(word.start(), cursor));
        int wordCursor = typed.words().isEmpty() ? 0 : typed.words().getFirst().text().length();
        return new Position(line, cursor, words, wordCursor, Optional.of(word), typed.openQuote());
      }
    }
    words.add("");
    return new Position(line, cursor, words, 0, Optional.empty(), Optional.empty());
  }

  /** Joins the lines that a backslash has continued. In single quotes, a backslash is text. */
  static String joined(String typed) {
    StringBuilder joined = new StringBuilder();
    for (String piece : typed.splitWithDelimiters("(?<=\\\\)\n", -1)) {
      boolean isBreak = piece.equals("\n") && joined.toString().endsWith("\\");
      if (isBreak && (isNarration(typed) || Words.scan(joined.toString()).endsInBackslash())) {
        joined.setLength(joined.length() - 1);
      } else {
        joined.append(piece);
      }
    }
    return joined.toString();
  }

  /** The text of say is not split into words, so an apostrophe in it opens no quote. */
  private static boolean isNarration(String line) {
    return line.stripLeading().startsWith("say ");
  }

  private static void requireComplete(String line, Scan scan) {
    if (scan.openQuote().isPresent() && !isNarration(line)) {
      throw new EOFError(-1, line.length(), "missing closing quote", "" + scan.openQuote().get());
    }
    if (scan.endsInBackslash()) {
      throw new EOFError(-1, line.length(), "line continues", "\\");
    }
  }

  /**
   * The position of the cursor.
   *
   * @param words the words up to the cursor; the last one is empty between words
   * @param wordCursor offset of the cursor in the last word, without quotes
   * @param current the word at the cursor, if any
   */
  private record Position(
      String line,
      int cursor,
      List<String> words,
      int wordCursor,
      Optional<Word> current,
      Optional<Character> openQuote)
      implements CompletingParsedLine {

    @Override
    public String word() {
      return words.getLast();
    }

    @Override
    public int wordIndex() {
      return words.size() - 1;
    }

    @Override
    public CharSequence escape(CharSequence candidate, boolean complete) {
      String text = candidate.toString();
      boolean needsNoQuotes = text.chars().noneMatch(c -> " \t\n\"'\\#{".indexOf(c) >= 0);
      if (needsNoQuotes && openQuote.isEmpty()) {
        return text;
      }
      if (openQuote.filter(quote -> quote == '\'').isPresent()
          && text.indexOf('\'') < 0
          && text.indexOf('{') < 0) {
        return "'" + text + (complete ? "'" : "");
      }
      String escaped =
          text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("{", "\\{");
      return '"' + escaped + (complete ? "\"" : "");
    }

    @Override
    public int rawWordCursor() {
      return current.map(word -> cursor - word.start()).orElse(0);
    }

    @Override
    public int rawWordLength() {
      return current.map(word -> word.end() - word.start()).orElse(0);
    }
  }
}
