package io.mq.ctl.search.store;

import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Remark;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the outcomes that releases up to 0.12.0 have saved. Those had their sentences among
 * their values, and a journal beside them said which run was made for which finding.
 */
final class OldOutcomes {

  /** Only their labels said why these faults had nothing to act on. */
  private static final Map<String, Why> IDLE_BY_LABEL =
      Map.of(
          "no volume",
          Why.NO_VOLUME,
          "does not apply",
          Why.NO_REQUEST,
          "no traffic",
          Why.NO_TRAFFIC,
          "no data",
          Why.NO_DATA,
          "done",
          Why.JOB_ENDED);

  private OldOutcomes() {}

  /** Converts all outcomes of a search, and what refers to them. */
  static void convertAll(JsonObject search) throws JsonException {
    convertWithin(search.fields());
    List<JsonObject> journal = search.objects("journal");
    long lastRun = 0;
    for (JsonObject finding : search.objects("findings")) {
      addTries(finding, journal);
      lastRun = Math.max(lastRun, finding.number("id"));
    }
    search.fields().put("lastRun", lastRun);
    search.object("observations").fields().put("storms", storms(search, journal));
  }

  /** Outcomes and doubts lie in many parts of the state. */
  private static void convertWithin(Object json) throws JsonException {
    if (json instanceof List<?> list) {
      for (Object each : list) {
        convertWithin(each);
      }
    } else if (json instanceof Map<?, ?> map) {
      JsonObject object = new JsonObject(Map.of("it", map)).object("it");
      if (map.get("run") instanceof Map<?, ?> run && run.containsKey("details")) {
        convert(object);
      } else {
        convertWithin(new ArrayList<>(map.values()));
      }
      if (map.get("site") instanceof Map<?, ?> site) {
        object.fields().put("attempt", site.get("attempt"));
      }
    }
  }

  private static void convert(JsonObject outcome) throws JsonException {
    JsonObject run = outcome.object("run");
    // Up to 0.8.0, a run had no notes.
    run.fields().putIfAbsent("notes", Json.object("brief", run.texts("details")));
    JsonObject notes = run.object("notes");
    notes.fields().put("hasWarning", notes.truth("forgotTerm", false));
    String reason = outcome.text("reason");
    outcome
        .fields()
        .put(
            "quote",
            Json.fields(
                new Quote(
                    reason, run.text("command"), notes.texts("brief"), run.texts("details"))));
    if (!outcome.has("remark")) {
      whyIdle(outcome.text("text"), reason)
          .ifPresent(it ->
              outcome
                  .fields()
                  .put("remark", Json.object("why", it.why().name(), "subject", it.subject())));
    }
  }

  /**
   * Takes the label and the sentence of an outcome. A sentence about a service began with its name.
   */
  static Optional<Remark> whyIdle(String label, String reason) {
    return Optional.ofNullable(IDLE_BY_LABEL.get(label))
        .map(why -> why.about(reason.split(" ", 2)[0]));
  }

  /** The journal had only the label of each failure. */
  private static void addTries(JsonObject finding, List<JsonObject> journal) throws JsonException {
    JsonObject outcome = finding.object("outcome");
    List<Map<String, Object>> tries = new ArrayList<>();
    for (JsonObject run : journal) {
      if (run.number("finding", -1) == finding.number("id")) {
        boolean isAlike = run.text("failure").equals(outcome.text("text"));
        tries.add(
            Json.object(
                "purpose",
                run.text("purpose"),
                "failure",
                isAlike ? outcome.fields() : null,
                "isEvidence",
                run.truth("isEvidence", false)));
      }
    }
    finding.fields().put("tries", tries);
  }

  /** The journal may lack runs, but each attempt and each finding has kept one of its own. */
  private static List<Map<String, Object>> storms(JsonObject search, List<JsonObject> journal)
      throws JsonException {
    Map<String, List<JsonObject>> byFolder = new LinkedHashMap<>();
    for (JsonObject run : journal) {
      byFolder.put(run.text("folder"), run.objects("storms"));
    }
    for (String part : List.of("tallies", "findings")) {
      for (JsonObject each : search.objects(part)) {
        if (each.has("outcome")) {
          JsonObject run = each.object("outcome").object("run");
          byFolder.putIfAbsent(run.text("folder"), run.object("notes").objects("storms"));
        }
      }
    }
    return byFolder.values().stream().flatMap(List::stream).map(JsonObject::fields).toList();
  }
}
