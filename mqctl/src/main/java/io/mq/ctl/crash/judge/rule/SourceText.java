package io.mq.ctl.crash.judge.rule;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Inode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The words of a file, and changes of them that a parser of JSON, XML or CSV is likely to take. */
record SourceText(String text, List<MatchResult> matches) {

  private static final int MAX_BYTES = 4 << 20;
  private static final int MAX_WORDS = 200_000;
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");
  private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08\\x0e-\\x1a]");

  /** These are long enough to change the size of a file even if it is compressed. */
  private static final String LETTERS = "qzjxkvbwpfmygcludhrsnioateQZJXKVBWPFMYGCLUDHRSNIOATE";

  private static final String DIGITS = "7319046285193750826408261537940582716394602851";

  /** So many more records add more to a file than a count or a time can, even at one byte each. */
  private static final int REPEATS = 64;

  /** Returns nothing for a file that is too large to search. */
  static Optional<SourceText> of(Inode file) {
    if (Contents.size(file) > MAX_BYTES || !(Contents.contents(file) instanceof Bytes bytes)) {
      return Optional.empty();
    }
    String text = new String(bytes.toArray(), ISO_8859_1);
    List<MatchResult> matches = WORD.matcher(text).results().limit(MAX_WORDS + 1L).toList();
    return matches.size() > MAX_WORDS
        ? Optional.empty()
        : Optional.of(new SourceText(text, matches));
  }

  boolean isBinary() {
    return BINARY.matcher(text).find();
  }

  Set<String> words() {
    return matches.stream().map(MatchResult::group).collect(Collectors.toSet());
  }

  /**
   * Groups the words by the signs around them, which tends to part keys from values, and text from
   * numbers. The largest group comes first.
   */
  List<List<MatchResult>> groups() {
    Map<List<Object>, List<MatchResult>> groups = new LinkedHashMap<>();
    for (MatchResult word : matches) {
      List<Object> place = List.of(isNumber(word), signs(word.start() - 2), signs(word.end()));
      groups.computeIfAbsent(place, _ -> new ArrayList<>()).add(word);
    }
    return groups.values().stream().sorted(Comparator.comparingInt(it -> -it.size())).toList();
  }

  private String signs(int from) {
    String two = text.substring(Math.max(0, from), Math.min(text.length(), from + 2));
    return WORD.matcher(two).replaceAll("");
  }

  private static boolean isNumber(MatchResult word) {
    return word.group().chars().allMatch(Character::isDigit);
  }

  /** Returns the text with each word of a group made longer. */
  Bytes lengthened(List<MatchResult> group) {
    StringBuilder out = new StringBuilder();
    int from = 0;
    for (MatchResult word : group) {
      out.append(text, from, word.end()).append(isNumber(word) ? DIGITS : LETTERS);
      from = word.end();
    }
    return Bytes.of(out.append(text, from, text.length()).toString().getBytes(ISO_8859_1));
  }

  /**
   * Returns the text with more records. They are taken to lie between the first and the last
   * occurrence of the first word that recurs, such as a key.
   */
  Optional<Bytes> withMoreRecords() {
    Map<String, Integer> lasts = new HashMap<>();
    matches.forEach(word -> lasts.put(word.group(), word.start()));
    return matches.stream()
        .filter(word -> lasts.get(word.group()) > word.start())
        .findFirst()
        .map(word -> {
          String records = text.substring(word.start(), lasts.get(word.group()));
          String more = records.repeat(Math.min(REPEATS, MAX_BYTES / records.length()));
          return text.substring(0, word.start()) + more + text.substring(word.start());
        })
        .map(it -> Bytes.of(it.getBytes(ISO_8859_1)));
  }
}
