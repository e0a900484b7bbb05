package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Frame;
import io.mq.shared.check.Sentence;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the lines of evidence that releases up to 0.11.0 have written into today's form. Up to
 * 0.10.0, a sentence was saved only as plain text. Nothing else may depend on this pattern.
 */
final class OldEvidence {

  private static final Pattern SUBJECT = Pattern.compile("(?s)(n[0-9]+) (.*)");

  private OldEvidence() {}

  /** Adds what a line lacks. Returns false if the line is to be left out. */
  static boolean convert(JsonObject line) throws JsonException {
    Map<String, Object> fields = line.fields();
    switch (line.text(Evidence.TYPE)) {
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

  private static void supply(JsonObject json, String field, Record value) throws JsonException {
    json.fields().putIfAbsent(field, Json.parseAny(Json.write(Json.fields(value))));
  }
}
