package io.mq.node.server.api;

import io.mq.node.server.http.ApiException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.text.Suggestions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Rejects unknown fields and parameters, and suggests the name that was meant. Stateless. */
final class KnownNames {

  private static final int MAX_NAME_LENGTH = 64;

  /** Names up to this length may have one typo, longer ones two. */
  private static final int SHORT_NAME = 6;

  private static final Pattern UNIT = Pattern.compile("(milliseconds|millis|ms|seconds|id)$");

  private KnownNames() {}

  /** Returns {@code json} if it has only known fields. A field that is null counts as absent. */
  static JsonObject only(JsonObject json, List<String> known) throws ApiException {
    for (String name : json.fields().keySet()) {
      if (!known.contains(name) && json.has(name)) {
        throw unknown("field " + json.path(), name, known);
      }
    }
    return json;
  }

  /**
   * Returns the refusal of a name.
   *
   * @param kind the words before the name
   */
  static ApiException unknown(String kind, String name, List<String> known) {
    String shown =
        name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) + "..." : name;
    String choices =
        known.isEmpty() ? "this route takes none" : "expected one of " + String.join(", ", known);
    String advice = meant(name, known).map(near -> "did you mean " + near + "?").orElse(choices);
    return ApiException.badRequest("unknown " + kind + shown + "; " + advice);
  }

  /** Returns the known name that differs only in case, separators, its unit, or typos. */
  private static Optional<String> meant(String name, List<String> known) {
    if (name.length() > MAX_NAME_LENGTH) {
      return Optional.empty();
    }
    String given = name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    String stem = withoutUnit(given);
    for (String candidate : known) {
      String word = candidate.toLowerCase(Locale.ROOT);
      if (stem.equals(withoutUnit(word))
          || Suggestions.distance(given, word) <= (word.length() <= SHORT_NAME ? 1 : 2)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  private static String withoutUnit(String word) {
    return UNIT.matcher(word).replaceFirst("");
  }
}
