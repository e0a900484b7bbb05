package io.mq.ctl.support.finding;

import io.mq.ctl.support.Excerpt;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import io.mq.shared.text.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One entry of {@link AcceptedFindings}.
 *
 * @param command {@code search} or {@code crash}
 * @param failures as they are written; {@code #} stands for a number, and {@code *} for a word
 */
public record AcceptedEntry(
    int line, String command, String place, List<String> failures, String reason) {

  /**
   * The place of a doubt about a whole search. Its entries also match unexplained failures
   * anywhere.
   */
  public static final String ANY_TRIAL = "any trial";

  private static final String FINDING = "finding";
  private static final String REASON = "reason";
  private static final List<String> COMMANDS = List.of("search", "crash");
  private static final List<String> FIELDS =
      Stream.concat(COMMANDS.stream(), Stream.of(FINDING, REASON)).toList();

  private static final int MAX_CHARS = 5_000;

  /** More would hide other bugs, and make matching slow. */
  private static final int MAX_STARS = 3;

  /** Reads an entry of the file, and returns one for each of its places. */
  static List<AcceptedEntry> of(ConfigValue entry) throws ConfigException {
    if (!(entry.value() instanceof Map)) {
      throw mistake(entry, "expected an entry with the fields search or crash, finding and reason");
    }
    for (Map.Entry<String, ConfigValue> field : entry.fields().entrySet()) {
      if (!FIELDS.contains(field.getKey())) {
        List<String> near = Suggestions.of(field.getKey(), FIELDS);
        throw mistake(
            field.getValue(),
            "unknown field \""
                + Excerpt.of(field.getKey())
                + '"'
                + (near.isEmpty()
                    ? "; expected search or crash, finding and reason"
                    : Suggestions.ending(near)));
      }
    }
    List<String> commands = COMMANDS.stream().filter(entry.fields()::containsKey).toList();
    if (commands.size() != 1) {
      throw mistake(entry, "an entry needs either the field search or the field crash");
    }
    String command = commands.getFirst();
    List<String> places = texts(entry, command);
    List<String> failures = texts(entry, FINDING).stream().map(FindingKey::oneLine).toList();
    Optional<ConfigValue> given = entry.field(REASON);
    String reason = given.isPresent() ? FindingKey.oneLine(scalar(given.get(), REASON)) : "";
    if (reason.isEmpty()) {
      throw mistake(
          entry, "the field reason is missing or empty; say why the finding is acceptable");
    }
    return places.stream()
        .map(place -> new AcceptedEntry(entry.line(), command, place.strip(), failures, reason))
        .toList();
  }

  private static List<String> texts(ConfigValue entry, String name) throws ConfigException {
    ConfigValue field = entry.field(name).orElseThrow(() -> lacks(entry, name));
    List<String> texts = new ArrayList<>();
    for (ConfigValue each : field.value() instanceof List ? field.elements() : List.of(field)) {
      texts.add(scalar(each, name));
      if (name.equals(FINDING) && stars(texts.getLast()) > MAX_STARS) {
        throw mistake(each, "the finding has more than " + MAX_STARS + " stars; name one failure");
      }
    }
    if (texts.isEmpty() || texts.stream().anyMatch(it -> FindingKey.oneLine(it).isEmpty())) {
      throw lacks(entry, name);
    }
    return texts;
  }

  private static long stars(String text) {
    return text.chars().filter(c -> c == '*').count();
  }

  private static ConfigException lacks(ConfigValue entry, String name) {
    return mistake(entry, "the entry has no " + name + "; copy it from the result");
  }

  private static String scalar(ConfigValue value, String name) throws ConfigException {
    if (value.value() instanceof Map || value.value() instanceof List) {
      throw mistake(value, "expected a text for " + name + "; put it in quotes");
    }
    if (value.written().length() > MAX_CHARS) {
      throw mistake(value, name + " has more than " + MAX_CHARS + " characters; shorten it");
    }
    return value.value() == null ? "" : value.written();
  }

  private static ConfigException mistake(ConfigValue value, String text) {
    return new ConfigException("line " + value.line() + ": " + text);
  }

  /** Returns the fields of the entry that would accept a finding. */
  static Map<String, Object> draft(String command, List<FindingKey> keys) {
    List<String> places =
        keys.stream()
            .map(it -> command.equals("crash") ? FindingKey.withoutDates(it.place()) : it.place())
            .distinct()
            .toList();
    List<String> failures = FindingKey.failures(keys);
    return Json.object(
        command,
        places.size() == 1 ? places.getFirst() : places,
        FINDING,
        failures.size() == 1 ? failures.getFirst() : failures,
        REASON,
        "");
  }

  /** Returns true if both are places of one entry in the file. */
  boolean isWrittenWith(AcceptedEntry other) {
    return line == other.line && failures.equals(other.failures);
  }

  boolean covers(String otherPlace, String failure) {
    return failures.stream()
        .anyMatch(it -> holdsAt(otherPlace, it, failure) && FailureMatch.accepts(it, failure));
  }

  /**
   * Release 0.8.0 printed doubts for any trial that are now failed tests. Such an entry holds
   * everywhere, so its wildcards must not stand for a compared value: that would hide other bugs.
   */
  private boolean holdsAt(String otherPlace, String written, String failure) {
    return names(otherPlace)
        || (place.equals(ANY_TRIAL)
            && (failure.startsWith("doubt")
                || (written.startsWith("doubt")
                    && FailureMatch.spellsOutValues(written, failure))));
  }

  /**
   * Returns true for its place, or for a file that fits its glob. The stars of a point are text.
   */
  public boolean names(String other) {
    if (place.equals(other)
        || !command.equals("crash")
        || stars(place) > 2 * MAX_STARS
        || !other.startsWith(place.split("[#*]", 2)[0])) {
      return place.equals(other);
    }
    return other.matches(
        Stream.of(place.splitWithDelimiters("[*]{2}/?", 0))
            .map(part ->
                switch (part) {
                  case "**/" -> "(?:.*/)?";
                  case "**" -> ".*";
                  default -> FindingKey.pattern(part, "[^/]*");
                })
            .collect(Collectors.joining()));
  }
}
