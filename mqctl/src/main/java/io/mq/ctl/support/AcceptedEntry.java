package io.mq.ctl.support;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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

  private static final String FINDING = "finding";
  private static final String REASON = "reason";
  private static final List<String> COMMANDS = List.of("search", "crash");
  private static final List<String> FIELDS =
      Stream.concat(COMMANDS.stream(), Stream.of(FINDING, REASON)).toList();

  private static final int MAX_CHARS = 5_000;

  /** More would hide other bugs, and make matching slow. */
  private static final int MAX_STARS = 3;

  static AcceptedEntry of(ConfigValue entry) throws ConfigException {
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
    return new AcceptedEntry(
        entry.line(),
        command,
        text(entry, command, "copy it from the result").strip(),
        failures(entry),
        FindingKey.oneLine(text(entry, REASON, "say why the finding is acceptable")));
  }

  private static List<String> failures(ConfigValue entry) throws ConfigException {
    ConfigValue field = entry.field(FINDING).orElseThrow(() -> lacks(entry, FINDING));
    List<String> failures = new ArrayList<>();
    for (ConfigValue each : field.value() instanceof List ? field.elements() : List.of(field)) {
      String failure = FindingKey.oneLine(scalar(each, FINDING));
      if (failure.isEmpty()) {
        throw lacks(entry, FINDING);
      }
      if (failure.chars().filter(c -> c == '*').count() > MAX_STARS) {
        throw mistake(each, "the finding has more than " + MAX_STARS + " stars; name one failure");
      }
      failures.add(failure);
    }
    if (failures.isEmpty()) {
      throw lacks(entry, FINDING);
    }
    return List.copyOf(failures);
  }

  private static ConfigException lacks(ConfigValue entry, String name) {
    return mistake(entry, "the entry has no " + name + "; copy it from the result");
  }

  private static String text(ConfigValue entry, String name, String advice) throws ConfigException {
    String text = entry.field(name).isPresent() ? scalar(entry.fields().get(name), name) : "";
    if (FindingKey.oneLine(text).isEmpty()) {
      throw mistake(entry, "the field " + name + " is missing or empty; " + advice);
    }
    return text;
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
  static Map<String, Object> draft(String command, FindingKey key) {
    List<String> failures = key.failures();
    return Json.object(
        command,
        key.place(),
        FINDING,
        failures.size() == 1 ? failures.getFirst() : failures,
        REASON,
        "");
  }

  boolean covers(String otherPlace, String failure) {
    return place.equals(otherPlace)
        && (failures.contains(failure) || failures.stream().anyMatch(it -> matches(it, failure)));
  }

  private static boolean matches(String written, String failure) {
    // A suite may have hundreds of lines, and most differ before their first wildcard.
    return failure.startsWith(written.split("#", 2)[0].split("\\*", 2)[0])
        && failure.matches(
            Stream.of(written.splitWithDelimiters("[#*]", 0))
                .map(
                    part ->
                        switch (part) {
                          case "#" -> "(?:#|[0-9]++)";
                          case "*" -> "\\S*";
                          default -> Pattern.quote(part);
                        })
                .collect(Collectors.joining()));
  }
}
