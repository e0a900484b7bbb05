package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.Words.Word;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the words of a line that are valid, but probably do not do what their writer thinks. */
public final class Pitfalls {

  /** Leaves out words that are likely to be text, such as {@code <xml>} and {@code a|b}. */
  private static final Pattern OPERATOR = Pattern.compile("[12&]?>.*|<[^>]*|\\|.*|&&?|;|\\$\\(.*");

  private static final Pattern JSON_START = Pattern.compile("\\[|\\{(?!\\w+})");

  /** A string right behind a bracket outside of quotes, also after a prefix such as {@code a=}. */
  private static final Pattern BARE_STRING = Pattern.compile("[^'\"\\\\]*[\\[{][\"']");

  /** A quote behind text that has none, as in {@code it's}, but not in {@code name="a b"}. */
  private static final Pattern INNER_QUOTE = Pattern.compile("[^'\"\\\\]*[^'\"\\\\=}]['\"]");

  /** The two ways in which a shell gets an apostrophe between single quotes. */
  private static final Pattern APOSTROPHE = Pattern.compile("'(\\\\'|\"'\")'");

  /** A word such as {@code #1}, unlike {@code #} or {@code ##} with a space behind it. */
  private static final Pattern TAG = Pattern.compile("#++\\S++");

  /** The arguments of these commands are the user's messages and names. */
  private static final List<String> WITH_TEXTS = List.of("put", "topic", "user");

  private Pitfalls() {}

  /**
   * Returns a warning for each that leaves the words as they were written.
   *
   * @throws ScriptException if the line would corrupt JSON, lose a word to a comment, or has the
   *     quotes of a word processor
   */
  static List<String> of(String line) {
    if (breaksJson(line)) {
      throw new ScriptException(
          "this JSON would lose its quotes or be split at its spaces, so nothing was done; "
              + jsonAdvice(line));
    }
    requireNoLostWord(line);
    List<String> warnings = new ArrayList<>();
    operator(line)
        .ifPresent(word ->
            warnings.add(
                "scripts have no pipes or redirections, so \"%s\" is an argument; quote it if you mean that."
                    .formatted(word)));
    List<Word> words = line.strip().startsWith("say ") ? List.of() : Words.scan(line).words();
    if (words.stream().anyMatch(it -> "\u2018\u201C\u201E".indexOf(line.charAt(it.start())) >= 0)) {
      throw new ScriptException(
          "a word begins with a typographic quote; write straight quotes in its place, or around"
              + " it.");
    }
    if (IntStream.range(1, words.size())
        .anyMatch(
            i -> line.substring(words.get(i - 1).end(), words.get(i).start()).contains("\r"))) {
      warnings.add(
          "a carriage return within a line counts as a space; end all lines in the same way.");
    }
    return warnings;
  }

  private static void requireNoLostWord(String line) {
    Words.Scan scan = Words.scan(line);
    Matcher tag = TAG.matcher(line).region(scan.comment(), line.length());
    boolean hasTexts =
        WITH_TEXTS.contains(Keywords.commandName(scan.words())) || !wordsOfPut(line).isEmpty();
    if (hasTexts && tag.lookingAt()) {
      throw new ScriptException(
          JsonObject.describe(tag.group())
              + " would begin a comment, so nothing was done; put single quotes around it if it is"
              + " text, or a space behind the # if it is a comment.");
    }
  }

  /** Returns true if a line has JSON that would lose its quotes, or be put in pieces. */
  private static boolean breaksJson(String line) {
    return losesQuotes(line)
        || wordsOfPut(line).stream()
            .map(word -> line.substring(word.start(), word.end()))
            .anyMatch(typed ->
                BARE_STRING.matcher(typed).lookingAt()
                    || (JSON_START.matcher(typed).lookingAt()
                        && count(typed, "[{") > count(typed, "]}")));
  }

  /** Says how to keep the quotes of the JSON in a line. */
  private static String jsonAdvice(String line) {
    return "put single quotes around it, as in '{\"id\": 1}'."
        + (losesQuotes(line, "'")
            ? " To keep single quotes inside, put double quotes around it, as in \"{'id': 1}\"."
            : "");
  }

  /** Returns a sentence for each way in which the messages of a put differ from what was typed. */
  public static List<String> changesOfMessages(String line) {
    List<Word> words = wordsOfPut(line);
    List<String> warnings = new ArrayList<>();
    if (!words.isEmpty() && Words.scan(line).comment() < line.length()) {
      warnings.add(
          "# begins a comment, so the rest of the line is not put; to keep it, put single quotes"
              + " around the message.");
    }
    if (words.stream()
        .anyMatch(it -> INNER_QUOTE.matcher(line).region(it.start(), it.end()).lookingAt())) {
      warnings.add(
          "a quote within a word is not put; to keep it, put the other kind of quotes around the"
              + " message.");
    }
    for (Word word : words) {
      // Before a quote, a space, a brace or a #, a backslash can only be meant as an escape.
      String typed = line.substring(word.start(), word.end()).replaceAll("\\\\[\"' {#]", "");
      if (count(typed, "\\") > count(word.text(), "\\")) {
        warnings.add(
            "a backslash escapes the next character, and is not put; to keep it, put single quotes"
                + " around the message.");
        break;
      }
    }
    return warnings;
  }

  /** Returns the words from {@code put} on; none for another command. */
  private static List<Word> wordsOfPut(String line) {
    List<Word> words = line.strip().startsWith("say ") ? List.of() : Words.scan(line).words();
    return words.stream()
        .skip(Keywords.commandIndex(words.stream().map(Word::text).toList()))
        .dropWhile(word -> !word.text().equals("put"))
        .toList();
  }

  /** Returns an addition to an error, if its line looks right but is not. */
  static String invisibleCause(String line) {
    return line.contains("\u00A0")
        ? " The line has a no-break space; replace it with a normal one."
        : "";
  }

  private static boolean losesQuotes(String line) {
    return !line.strip().startsWith("say ") && (losesQuotes(line, "\"") || losesQuotes(line, "'"));
  }

  private static boolean losesQuotes(String typedLine, String quote) {
    String line = APOSTROPHE.matcher(typedLine).replaceAll("_");
    boolean followsBracket = false;
    for (Word word : Words.scan(line).words()) {
      String typed = line.substring(word.start(), word.end());
      long removed = count(typed, quote) - count(word.text(), quote);
      boolean isJson = JSON_START.matcher(word.text()).lookingAt();
      if ((followsBracket && removed > 0)
          || (isJson && removed > (typed.startsWith(quote) ? 2 : 0))) {
        return true;
      }
      followsBracket = typed.equals("{") || typed.equals("[");
    }
    return false;
  }

  private static long count(String text, String characters) {
    return text.chars().filter(c -> characters.indexOf(c) >= 0).count();
  }

  /**
   * Returns the first word of a line's command that has no quotes and looks like a pipe or another
   * operator of a system's shell.
   */
  public static Optional<String> operator(String line) {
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
