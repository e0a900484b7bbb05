package io.mq.node.server.api;

import io.mq.node.server.http.ApiException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.text.Suggestions;
import java.util.List;

/** Rejects unknown fields and parameters, and suggests the name that was meant. Stateless. */
final class KnownNames {

  private static final int MAX_NAME_LENGTH = 64;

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

  /** Like {@link #only}, for a body in which null removes a setting. */
  static JsonObject onlyEvenIfNull(JsonObject json, List<String> known) throws ApiException {
    for (String name : json.fields().keySet()) {
      if (!known.contains(name)) {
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
    List<String> meant = Suggestions.of(name, known);
    String advice = meant.isEmpty() ? "; " + choices : Suggestions.ending(meant);
    return ApiException.badRequest("unknown " + kind + shown + advice);
  }
}
