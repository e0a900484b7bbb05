package io.mq.ctl.search.store;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts the state of a search that a release up to 0.12.0 has saved into today's form. */
final class OldSearch {

  /** The format of 0.12.0. */
  private static final int OF_0_12 = 4;

  private OldSearch() {}

  /** Reads the state in a folder. */
  static Entry.Converted read(String text, Path folder, Layout layout) throws JsonException {
    JsonObject state = Json.parse(text);
    if (!state.has("salt")) {
      // Releases up to 0.7 put the values of variables into the commands.
      String start = Json.write(Fingerprint.assignments(recorded(folder)) + "mqctl ");
      state = Json.parse(text.replace(start.substring(1, start.length() - 1), "mqctl "));
    }
    // The head of the search has these from now on, and with a salt.
    state.fields().remove("inputs");
    return convert(state, layout);
  }

  /** Converts a state, and leaves it as it is. */
  static Entry.Converted convert(JsonObject state, Layout layout) throws JsonException {
    JsonObject search = inTodaysForm(Json.parse(Json.write(state.fields())), layout);
    return new Entry.Converted(state.fields(), layout, MergedPoints.reopen(search));
  }

  /** The files of format 1 have no number, and none has format 2. */
  private static JsonObject inTodaysForm(JsonObject state, Layout layout) throws JsonException {
    if (!state.has("format")) {
      return Json.parse(Json.write(Json.fields(FirstFormat.read(state, layout))));
    }
    JsonObject search = state.object("search");
    OldMoves.convertAll(search.fields(), layout);
    if (state.number("format") < OF_0_12) {
      search.fields().putIfAbsent("observations", new LinkedHashMap<>());
      convertOddities(search.object("oddities"));
    }
    OldOutcomes.convertAll(search);
    if (search.has("outdated")) {
      convertOutdated(search.object("outdated"));
    }
    return search;
  }

  /** One map had the ranks of attempts and of points, and a negative one for a failure. */
  private static void convertOutdated(JsonObject outdated) throws JsonException {
    JsonObject all = outdated.object("ranks");
    JsonObject names =
        outdated.has("places") ? outdated.object("places") : new JsonObject(Map.of());
    List<AttemptId> failures =
        all.fields().keySet().stream()
            .filter(key -> all.number(key, 0) < 0)
            .map(AttemptId::parse)
            .toList();
    Map<AttemptId, Place> failed = new TreeMap<>();
    for (AttemptId key : failures) {
      // An attempt that has only led up to a finding was saved with the name of that finding.
      String name = names.text(key.toString(), "");
      failed.put(
          key,
          Stream.concat(Stream.of(key), failures.stream())
              .map(AttemptId::place)
              .filter(it -> it.name().equals(name))
              .findFirst()
              .orElse(key.place()));
    }
    Map<AttemptId, Long> ranks = new TreeMap<>();
    Map<PointId, Long> missed = new TreeMap<>();
    for (String key : all.fields().keySet()) {
      AttemptId attempt = AttemptId.parse(key);
      if (attempt.place() instanceof Place.Sequence && key.matches("[^: ]*:.*")) {
        missed.put(PointId.parse(key), all.number(key));
      } else if (!failed.containsKey(attempt)) {
        ranks.put(attempt, all.number(key));
      }
    }
    outdated.fields().putAll(Json.fields(new Outdated(ranks, missed, failed)));
  }

  private static void convertOddities(JsonObject oddities) throws JsonException {
    List<Map<String, Object>> all = new ArrayList<>();
    // Release 0.7 kept only its questions, and had their trials and signs only in their sentences.
    for (JsonObject odd : oddities.objects("odd")) {
      String reason = odd.object("outcome").text("reason");
      String sign = reason.contains("although each request got a good") ? "ANSWERED" : "UNCLEAR";
      all.add(
          Json.object(
              "failure",
                  Json.object(
                      "quote", odd.text("cause"), "sign", sign, "absence", "NONE", "count", 1L),
              "standing", "UNEXPLAINED",
              "place", reason.replaceFirst("(?s)In the trial (.*?), .*", "$1"),
              "doubts", List.of(odd.fields())));
    }
    // Release 0.8.0 had two more standings that are not judged, and kept only the first doubt.
    for (JsonObject seen : oddities.objects("seen")) {
      if (seen.text("standing").matches("EXPLAINED|IN_DOUBT")) {
        seen.fields().put("standing", "SHOWN");
      }
      if (seen.has("outcome") && seen.objects("doubts").isEmpty()) {
        seen.fields()
            .put("doubts", List.of(Json.object("outcome", seen.object("outcome").fields())));
      }
      all.add(seen.fields());
    }
    // Only its sentence said that an outcome was such a question.
    for (Map<String, Object> seen : all) {
      for (JsonObject doubt : new JsonObject(seen).objects("doubts")) {
        doubt
            .object("outcome")
            .fields()
            .put("remark", Json.object("why", "QUESTION", "subject", ""));
      }
    }
    oddities.fields().put("seen", all);
    oddities.fields().putIfAbsent("asked", Map.of());
  }

  /**
   * Returns the inputs of this call as releases up to 0.7 saved them, without a salt. Those left
   * out some values, and their trials say which.
   */
  static Inputs inputs(Fingerprint call, Path search) {
    Map<String, String> recorded = recorded(search);
    return call.plain(name -> recorded.containsKey(name) && recorded.get(name) == null);
  }

  /** Returns the variables of the first trial that has a verdict. A value may be null. */
  private static Map<String, String> recorded(Path search) {
    try {
      return LocalFiles.entries(search).stream()
          .flatMap(trial -> variables(new RunFolder(trial).verdict()).stream())
          .findFirst()
          .orElse(Map.of());
    } catch (IOException e) {
      return Map.of();
    }
  }

  private static Optional<Map<String, String>> variables(Path verdict) {
    try {
      Map<String, String> recorded = new LinkedHashMap<>();
      JsonObject run = Json.parse(Files.readString(verdict)).object("run");
      for (JsonObject variable : run.objects("environment")) {
        recorded.put(variable.text("name"), variable.text("value", null));
      }
      return Optional.of(recorded);
    } catch (IOException e) {
      return Optional.empty(); // It is no trial, or was interrupted.
    }
  }
}
