package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Frame;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Renamer;
import io.mq.shared.check.Sentence;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the lines of evidence that releases up to 0.12.0 have written into today's form. Up to
 * 0.10.0, a sentence was saved only as plain text. Nothing else may depend on this pattern.
 */
final class OldEvidence {

  /** The version that 0.12.0 wrote, whose texts have today's form. */
  private static final long OF_0_12 = 3;

  private static final Pattern SUBJECT = Pattern.compile("(?s)(n[0-9]+) (.*)");

  /** For each type of line, the fields whose text names nodes by id in older releases. */
  private static final Map<String, List<String>> TEXTS =
      Map.of(
          "distortion", List.of("reason"),
          "drain", List.of("problem"),
          "fault-missed", List.of("reason"),
          "fault-outcome", List.of("problem", "escape"),
          "managed-disks", List.of("problem"),
          "unknown-clocks", List.of("problem"));

  /** A run saves the names of its nodes before anything that concerns them. */
  private final Map<String, String> names = new HashMap<>();

  /** Adds what a line lacks. Returns false if the line is to be left out. */
  boolean convert(JsonObject line, long version) throws JsonException {
    convertFaults(line);
    return version >= OF_0_12 || convertTexts(line);
  }

  /** The fault {@code restart} was a kill, and the record of a beginning had no number. */
  private static void convertFaults(JsonObject line) throws JsonException {
    Map<String, Object> fields = line.fields();
    switch (line.text(Evidence.TYPE)) {
      case "fault-injected" ->
          fields.put(Evidence.TYPE, Evidence.typeOf(OldFaults.OldFaultDetails.class));
      case "fault-outcome", "fault-begun" -> fields.replace("name", "restart", "kill");
      case "plan" -> {
        if (fields.get("faults") instanceof List<?> kinds) {
          fields.put(
              "faults",
              kinds.stream().map(it -> "restart".equals(it) ? "kill" : it).distinct().toList());
        }
      }
      default -> {}
    }
  }

  private boolean convertTexts(JsonObject line) throws JsonException {
    Map<String, Object> fields = line.fields();
    rename(line, TEXTS.getOrDefault(line.text(Evidence.TYPE), List.of()));
    switch (line.text(Evidence.TYPE)) {
      case "name" -> names.put(line.text("node"), line.text("name"));
      case "fault-outcome" -> {
        if (line.has("traffic")) {
          rename(line.object("traffic"), List.of("doubt"));
        }
      }
      case "breach" -> supply(line, "sentence", Sentence.data(line.text("explanation")));
      case "healed" -> {
        String problem = line.object("recovery").text("problem");
        if (!problem.isEmpty()) {
          // The problem of a recovery began with its node, if it had one.
          Matcher subject = SUBJECT.matcher(problem);
          Obstacle obstacle =
              subject.matches()
                  ? Obstacle.ofNode(subject.group(1), subject.group(2))
                  : Obstacle.of(problem);
          supply(line.object("recovery"), "obstacle", obstacle);
        }
      }
      case "exit" ->
          fields.putIfAbsent(
              "cause",
              ErrorCause.ofExit(line.texts("lastLines")).map(ErrorCause::message).orElse(null));
      case "talks" -> fields.putIfAbsent("http", List.of());
      case "test-quote" -> {
        return !Frame.isFrame(line.text("quote"));
      }
      default -> {}
    }
    return true;
  }

  private void rename(JsonObject json, List<String> texts) {
    for (String field : texts) {
      if (json.fields().get(field) instanceof String text) {
        json.fields().put(field, new Renamer(new NodeNames(names)).in(text));
      }
    }
  }

  private static void supply(JsonObject json, String field, Record value) throws JsonException {
    json.fields().putIfAbsent(field, Json.parseAny(Json.write(Json.fields(value))));
  }
}
