package io.mq.ctl.search.store;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.loop.Saved;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outdated;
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
import java.util.regex.Pattern;

/** Converts the state of a search that a release up to 0.12.0 has saved into today's form. */
final class OldSearch {

  private static final Pattern KEY_AT_POINT =
      Pattern.compile("^[^: ]*:(?<point>.*?)([|]start|[|]long)?[|](?<outage>[a-z-]+)([|].*)?$");

  /** The format of 0.12.0, which differs from today's only in its moves and the names of points. */
  private static final int OF_0_12 = 4;

  private OldSearch() {}

  /** Reads the state in a folder. The files of format 1 have no number, and none has format 2. */
  static Saved read(String text, Path folder, Layout layout) throws JsonException {
    JsonObject state = Json.parse(text);
    if (!state.has("salt")) {
      // Releases up to 0.7 put the values of variables into the commands.
      String start = Json.write(Fingerprint.assignments(recorded(folder)) + "mqctl ");
      state = Json.parse(text.replace(start.substring(1, start.length() - 1), "mqctl "));
    }
    if (!state.has("format")) {
      return MergedPoints.reopen(
          Json.parse(Json.write(Json.fields(FirstFormat.read(state, layout)))));
    }
    JsonObject search = state.object("search");
    OldMoves.convertAll(search.fields(), layout);
    if (state.number("format") == OF_0_12) {
      return MergedPoints.reopen(search);
    }
    search.fields().putIfAbsent("observations", Map.of());
    addNotes(search.fields());
    convertOddities(search.object("oddities"));
    if (search.has("outdated")) {
      addPlaces(search.object("outdated"));
    }
    return MergedPoints.reopen(search);
  }

  /** Of the attempts that had failed before a change, only the keys were saved. */
  private static void addPlaces(JsonObject outdated) throws JsonException {
    Map<String, String> places = new TreeMap<>();
    for (String key : outdated.as(Outdated.class).failed()) {
      places.put(
          key,
          KEY_AT_POINT.matcher(Attempt.firstKey(key)).replaceFirst("${outage} before ${point}"));
    }
    outdated.fields().put("places", places);
  }

  /** Up to 0.8.0, the run of an outcome had no notes. Outcomes lie in many parts of the state. */
  private static void addNotes(Object json) throws JsonException {
    if (json instanceof List<?> list) {
      for (Object each : list) {
        addNotes(each);
      }
    } else if (json instanceof Map<?, ?> map) {
      addNotes(new ArrayList<>(map.values()));
      if (map.get("run") instanceof Map<?, ?> run && run.containsKey("details")) {
        new JsonObject(Map.of("run", run))
            .object("run")
            .fields()
            .putIfAbsent("notes", Json.object("brief", run.get("details")));
      }
    }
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
        seen.fields().put("doubts", List.of(Map.of("outcome", seen.object("outcome").fields())));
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
