package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.checker.workload.TestsWorkload.State;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One report of an assertion, with texts that are printable and of a limited length.
 *
 * @param id tells assertions apart, wherever they are reported
 * @param type always, alwaysOrUnreachable, sometimes, reachable or unreachable
 */
record Assertion(
    String id, String type, String message, State state, String location, String details) {

  private static final int MAX_DETAIL_CHARS = 1_000;

  /**
   * Reads the value of {@code antithesis_assert}.
   *
   * @return empty if it only announces an assertion that need not be reached
   */
  static Optional<Assertion> read(JsonObject json) throws JsonException {
    String message = json.text("message", json.text("id", ""));
    if (message.isEmpty()) {
      throw json.wrong("message", "the name of the assertion");
    }
    // The SDKs announce the assertions of a program at its start, with hit: false.
    boolean isHit = json.truth("hit", true);
    boolean mustHit =
        json.truth(
            "must_hit",
            !json.text("display_type", "").toLowerCase(Locale.ROOT).endsWith("unreachable"));
    String type =
        switch (json.text("assert_type").toLowerCase(Locale.ROOT)) {
          case "always" -> mustHit ? "always" : "alwaysOrUnreachable";
          case "sometimes" -> "sometimes";
          case "reachability" -> mustHit ? "reachable" : "unreachable";
          default -> throw json.wrong("assert_type", "always, sometimes or reachability");
        };
    if (!isHit && !mustHit) {
      return Optional.empty();
    }
    String id = json.text("id", message);
    String name = Printable.name(id);
    return Optional.of(
        new Assertion(
            type + " " + name + (name.equals(id) ? "" : " #" + Integer.toHexString(id.hashCode())),
            type,
            Printable.name(message),
            isHit ? state(type, json) : State.OPEN,
            location(json),
            details(json.fields().get("details"))));
  }

  private static State state(String type, JsonObject json) throws JsonException {
    return switch (type) {
      case "reachable" -> State.HELD;
      case "unreachable" -> State.FAILED;
      case "sometimes" -> condition(json) ? State.HELD : State.OPEN;
      default -> condition(json) ? State.HELD : State.FAILED;
    };
  }

  private static boolean condition(JsonObject json) throws JsonException {
    if (json.fields().get("condition") instanceof Boolean holds) {
      return holds;
    }
    throw json.wrong("condition", "true or false");
  }

  private static String location(JsonObject json) {
    return json.fields().get("location") instanceof Map<?, ?> at
            && at.get("file") instanceof String file
            && !file.isEmpty()
        ? Printable.name(file + (at.get("begin_line") instanceof Long line ? ":" + line : ""))
        : "";
  }

  private static String details(Object details) {
    return details == null || details.equals(Map.of())
        ? ""
        : Printable.of(Json.write(details), MAX_DETAIL_CHARS);
  }
}
