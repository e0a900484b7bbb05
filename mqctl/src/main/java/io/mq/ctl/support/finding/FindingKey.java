package io.mq.ctl.support.finding;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies a finding or a doubt for {@link AcceptedFindings}. Its texts must be the same in each
 * run and on each machine, and should not quote mqctl's own sentences, which a release may change.
 *
 * @param place where it shows, such as the cell {@code redis:failover} or the file {@code
 *     orders.db}
 * @param failures everything that was wrong there, in one line each; at least one
 */
public record FindingKey(String place, List<String> failures) {

  /** A short number that is no part of an id, an address, a time or a size. */
  private static final String SMALL =
      "(?<![\\w.]|\\w[-:/])[0-9]{1,3}(?!\\w|[-.:,/][0-9]| ?(?i:[mn]?s\\b|milli|sec|bytes))";

  /** Such a number as a status, or as a value that was compared. */
  private static final Pattern TELLING =
      Pattern.compile(
          String.join(
              "|",
              "(?<=(?i:expected|got|was|status|code|error|returned|received|want|actual|to be|equal"
                  + "|http/1[.]1|http|[=!]=)\\W{1,4})"
                  + SMALL,
              SMALL + "(?=\\W{1,2}[=!]=| to (be|equal))",
              "(?=[45][0-9]{2} [A-Z][a-z])" + SMALL));

  private static final Pattern VALUE =
      Pattern.compile("(?<![\\w\\[./])(#|[0-9]+([.][0-9]+)?)(?!\\w|[.][A-Za-z])");
  private static final Pattern DATE =
      Pattern.compile(
          "(?<![0-9])((19|20)[0-9]{2}[-_.]?[01][0-9][-_.]?[0-3][0-9]|[0-3][0-9][-_.][0-3][0-9][-_.]20[0-9]{2})([-_T.][0-9]{2}([-_:.]?[0-9]{2}){1,2})?(?![0-9])");

  /** Turns stars into {@code #}, since they would be wildcards in an entry. */
  public FindingKey {
    place = place.strip();
    failures = failures.stream().map(it -> oneLine(it).replaceAll("[*]+", "#")).distinct().toList();
    if (place.isEmpty() || failures.isEmpty() || failures.contains("")) {
      throw new IllegalArgumentException("a finding at \"" + place + "\" with " + failures);
    }
  }

  static String oneLine(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Z}]+", " ").strip();
  }

  /** Returns the failures of some keys, with {@code #} for each value that was seen to vary. */
  public static List<String> failures(List<FindingKey> keys) {
    Map<String, String> byShape = new LinkedHashMap<>();
    for (FindingKey key : keys) {
      key.failures.forEach(
          line -> byShape.merge(shape(line), withoutDates(line), FindingKey::common));
    }
    return byShape.values().stream().distinct().toList();
  }

  /** A small number that was compared tells failures apart, as "got 0" does from "got 2". */
  private static String shape(String line) {
    return VALUE
        .matcher(withoutDates(line))
        .replaceAll(it ->
            TELLING
                    .matcher(withoutDates(line))
                    .region(it.start(), it.end())
                    .useTransparentBounds(true)
                    .matches()
                ? "$0"
                : "#");
  }

  private static String common(String one, String other) {
    Iterator<MatchResult> values = VALUE.matcher(other).results().iterator();
    return VALUE
        .matcher(one)
        .replaceAll(
            it -> values.hasNext() && values.next().group().equals(it.group()) ? "$0" : "#");
  }

  static String withoutDates(String text) {
    return DATE.matcher(text).replaceAll("#");
  }

  /** Returns true if a failure is one that a line of an entry names. */
  public static boolean matches(String written, String failure) {
    // A suite may have hundreds of lines, and most differ before their first wildcard.
    return failure.startsWith(written.split("[#*]", 2)[0])
        && failure.matches(pattern(written, "\\S*"));
  }

  static String pattern(String written, String star) {
    return Stream.of(written.splitWithDelimiters("[#*]", 0))
        .map(part ->
            switch (part) {
              case "#" -> "(?:#|[0-9]++)(?:[-:.,_ T]{1,2}(?:#|[0-9]++))*";
              case "*" -> star;
              default -> Pattern.quote(part);
            })
        .collect(Collectors.joining());
  }
}
