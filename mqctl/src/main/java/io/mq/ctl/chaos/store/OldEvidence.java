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
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the lines of evidence that releases up to 0.11.0 have written into today's form. Up to
 * 0.10.0, a sentence was saved only as plain text. Nothing else may depend on these patterns.
 */
final class OldEvidence {

  /** A text in quotes, which is the user's, a node that is a word of its own, or a time. */
  private static final Pattern PART =
      Pattern.compile(
          "\"[^\"]*\"|(?<![\\w/.=-])(?<node>n[0-9]+)(?![\\w/=-]|\\.\\w)"
              + "|(?<=\\b(?:at|from|(?<!up )to|since) )(?<millis>[0-9]{1,10}\\.[0-9]{2}) ms");

  private static final Pattern SUBJECT = Pattern.compile("(n[0-9]+) ");

  private OldEvidence() {}

  /** Adds what a line lacks. Returns false if the line is to be left out. */
  static boolean convert(JsonObject line) throws JsonException {
    Map<String, Object> fields = line.fields();
    switch (line.text(Evidence.TYPE)) {
      case "breach" -> supply(line, "sentence", parse(line.text("explanation")));
      case "storm-step" -> supply(line, "sentence", parse(line.text("text")));
      case "healed" -> {
        String problem = line.object("recovery").text("problem");
        if (!problem.isEmpty()) {
          supply(line.object("recovery"), "obstacle", obstacle(problem));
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

  private static Sentence parse(String text) {
    Sentence sentence = Sentence.EMPTY;
    int from = 0;
    for (Matcher found = PART.matcher(text); found.find(); from = found.end()) {
      sentence = sentence.plus("%s%s", text.substring(from, found.start()), part(found));
    }
    return sentence.plus("%s", text.substring(from));
  }

  private static Sentence part(Matcher found) {
    if (found.group("millis") != null) {
      return Sentence.time(Math.round(Double.parseDouble(found.group("millis")) * 1e6));
    }
    return found.group("node") == null
        ? Sentence.data(found.group())
        : Sentence.node(found.group());
  }

  /** The problem of a recovery began with its node, if it had one. */
  private static Obstacle obstacle(String problem) {
    Matcher subject = SUBJECT.matcher(problem);
    return new Obstacle(
        subject.lookingAt() ? Optional.of(subject.group(1)) : Optional.empty(), parse(problem));
  }
}
