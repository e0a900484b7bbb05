package io.mq.ctl.search.store;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Baseline;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Trust;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Recipe;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.plan.PointCatalog;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads, for {@link OldSearch}, a search that release 0.5 has saved. Its cells, points and results
 * are kept. A finding keeps its runs and its verdict; one that was not yet a violation needs a run
 * without faults again.
 */
final class FirstFormat {

  /** That release did not count how often the tests ran in a trial. This is on the high side. */
  private static final int RUNS_PER_TRY = 20;

  /** The outage of a cell. */
  public record Named(Outage outage) {}

  private final Layout layout;
  private final JsonObject table;
  private final Optional<JsonObject> points;
  private final Optional<Pace> pace;
  private final List<Tally> tallies = new ArrayList<>();
  private final List<Suspicion> findings = new ArrayList<>();
  private final Map<AttemptId, Trust.Runs> trust = new TreeMap<>();
  private long slowestMillis;

  private FirstFormat(JsonObject json, Layout layout) throws JsonException {
    this.layout = layout;
    table = json.object("progress");
    points = json.has("points") ? Optional.of(json.object("points")) : Optional.empty();
    pace = table.optional("pace", Pace.class);
  }

  static Conclusions read(JsonObject json, Layout layout) throws JsonException {
    return new FirstFormat(json, layout).read();
  }

  private Conclusions read() throws JsonException {
    for (JsonObject cell : table.objects("cells")) {
      readCell(cell);
    }
    List<KnownPoint> known = new ArrayList<>();
    JsonObject rest =
        points.orElse(new JsonObject(Json.object("catalog", Map.of(), "plain", Map.of())));
    for (JsonObject point : rest.object("catalog").objects("points")) {
      String occasion = point.text("origin").equals("LONG_OUTAGE") ? "CATCHING_UP" : "WORK";
      List<Map<String, Object>> prefix =
          moves(point.objects("prefix")).stream().map(JsonObject::fields).toList();
      known.add(
          changed(changed(point, "prefix", prefix), "occasion", occasion).as(KnownPoint.class));
    }
    for (String cell : rest.object("plain").fields().keySet()) {
      JsonObject runs = rest.object("plain").object(cell);
      long good = runs.number("runs") - runs.number("badRuns");
      trust.put(AttemptId.parse(cell), changed(runs, "count", good).as(Trust.Runs.class));
    }
    for (JsonObject result : rest.objects("results")) {
      readResult(result);
    }
    for (JsonObject finding : rest.objects("findings")) {
      readFinding(finding, rest.number("controlledMillis"));
    }
    return new Conclusions(
        baseline(rest),
        ParallelSafety.Answer.UNKNOWN,
        new PointCatalog.Conclusions(
            known, Map.of(), rest.object("catalog").truth("isCutOff", false)),
        tallies,
        new Trust.Conclusions(trust, List.of(), rest.truth("toleratesDiskErrors", false)),
        Conclusions.START.oddities(),
        findings,
        slowestMillis,
        Map.of(),
        Optional.empty(),
        Conclusions.START.observations(),
        findings.size(),
        Map.of());
  }

  private Baseline.Conclusions baseline(JsonObject rest) throws JsonException {
    Optional<Outcome> obstacle =
        table.has("obstacle")
            ? Optional.of(outcome(table.object("obstacle"), List.of()))
            : Optional.empty();
    // That release learnt its points only after the table.
    long calmMillis = points.isPresent() ? rest.number("calmMillis") : 4_000;
    return Baseline.Conclusions.of(pace, calmMillis, obstacle);
  }

  private void readCell(JsonObject cell) throws JsonException {
    JsonObject old = cell.object("outcome");
    if (old.text("kind").equals("UNTRIED")) {
      return;
    }
    String name = cell.text("service");
    Service service =
        layout.targets().stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() -> cell.wrong("service", "a service"));
    Outage outage = cell.as(Named.class).outage();
    Outcome outcome = outcome(old, List.of(service.node()));
    boolean isGood = outcome.kind() == Outcome.Kind.BACK || outcome.kind() == Outcome.Kind.IDLE;
    AttemptId key = AttemptId.of(service.cell(outage));
    State state = isGood ? State.PASSED : State.UNCLEAR;
    boolean isFinal = outcome.symptom().isEmpty();
    tallies.add(
        new Tally(
            key, outage, state, 1, isFinal, Optional.of(outcome), cell.number("spentMillis")));
    if (isGood) {
      trust.put(key, changed(old, "count", 1L).as(Trust.Runs.class));
      slowestMillis = Math.max(slowestMillis, outcome.backMillis());
    } else if (!isFinal) {
      Pace times = pace.orElseThrow(() -> table.wrong("pace", "an object"));
      Move move = Move.ofCell(times.atMillis(), outage, service.selector(), times.forMillis());
      Attempt attempt = new Attempt(key, Share.TABLE, List.of(move), List.of(service.node()));
      long controlledMillis = 0;
      for (JsonObject control : table.objects("controls")) {
        boolean fits = control.truth("isSupervised", false) == outage.has(Returns.WITH_ONLY_SYNCED);
        controlledMillis = Math.max(controlledMillis, fits ? control.number("millis") : 0);
      }
      add(cell, outcome, attempt, Optional.empty(), controlledMillis);
    }
  }

  private void readResult(JsonObject result) throws JsonException {
    Tally old = changed(result, "outage", outage(result, "fault").name()).as(Tally.class);
    boolean isFinal = old.state().hasStruck() || old.runs() > 1;
    Optional<Outcome> doubt =
        old.state() == State.UNCLEAR
            ? Optional.of(Outcome.unclear(result.text("reason")))
            : Optional.empty();
    tallies.add(new Tally(old.attempt(), old.outage(), old.state(), old.runs(), isFinal, doubt, 0));
  }

  private void readFinding(JsonObject finding, long controlledMillis) throws JsonException {
    List<String> nodes = layout.targets().stream().map(Service::node).toList();
    List<Move> moves = new ArrayList<>();
    for (JsonObject move : moves(finding.objects("moves"))) {
      moves.add(move.as(Move.class));
    }
    Attempt attempt =
        new Attempt(AttemptId.parse("finding " + (findings.size() + 1)), Share.WORK, moves, nodes);
    Optional<List<String>> fragile = Optional.empty();
    if (finding.has("fragile")) {
      fragile =
          Optional.of(
              Pattern.compile("\\\\Q(.*?)\\\\E")
                  .matcher(finding.text("fragile"))
                  .results()
                  .map(it -> it.group(1))
                  .toList());
    }
    boolean wasRefuted = !finding.text("control").isEmpty();
    add(
        finding,
        outcome(finding.object("outcome"), List.of()),
        attempt,
        fragile,
        wasRefuted ? -1 : controlledMillis);
  }

  private void add(
      JsonObject old,
      Outcome outcome,
      Attempt attempt,
      Optional<List<String>> fragile,
      long controlledMillis)
      throws JsonException {
    Recipe recipe = new Recipe(List.of(attempt), old.number("lingerMillis"), fragile);
    int tries = (int) old.number("tries");
    int repeats = (int) old.number("repeats");
    boolean isProven =
        outcome.shows(Symptom.Kind::isWrongResult)
            || (repeats > 0 && controlledMillis >= old.object("outcome").number("millis"));
    findings.add(
        new Suspicion(
            findings.size() + 1,
            outcome,
            !isProven && outcome.shows(Symptom.Kind.TEST_FAILS::equals) && fragile.isPresent(),
            recipe,
            new Suspicion.Sighting(recipe, true, 0, List.of(), Optional.empty()),
            new Proof(
                tries,
                repeats,
                Math.max(1, tries) * RUNS_PER_TRY,
                0,
                0,
                isProven,
                Optional.empty()),
            repeats == 0 ? tries : 0,
            old.texts("also").size() > 1 ? old.texts("also") : List.of(),
            List.of()));
  }

  private static Outcome outcome(JsonObject old, List<String> victims) throws JsonException {
    String text = old.text("text");
    String kind = old.text("kind");
    Optional<Symptom.Kind> symptom =
        switch (kind) {
          case "WRONG" ->
              Optional.of(
                  text.equals("ASSERTION FAILS")
                      ? Symptom.Kind.ASSERTION
                      : Symptom.Kind.WRONG_RESULT);
          case "BROKEN" -> Optional.of(brokenKind(text));
          default -> Optional.empty();
        };
    String reason = old.text("reason");
    long millis = old.number("millis");
    return new Outcome(
        switch (kind) {
          case "BACK" -> Outcome.Kind.BACK;
          case "IDLE" -> Outcome.Kind.IDLE;
          default -> symptom.isPresent() ? Outcome.Kind.FAILED : Outcome.Kind.DOUBT;
        },
        symptom.map(it -> new Symptom(it, text, text, reason, Optional.empty(), millis)),
        new Outcome.Run(old.text("folder"), victims),
        old.number("failures"),
        symptom.isPresent() ? 0 : millis,
        OldOutcomes.whyIdle(text, reason),
        new Quote(reason, old.text("command"), old.texts("details"), old.texts("details")));
  }

  /** That release saved only the words of the table. */
  private static Symptom.Kind brokenKind(String text) {
    return switch (text) {
      case "HANGS" -> Symptom.Kind.HANG;
      case "TEST FAILS" -> Symptom.Kind.TEST_FAILS;
      case "UNAVAILABLE" -> Symptom.Kind.UNAVAILABLE;
      case "STALLED" -> Symptom.Kind.STALLED;
      default -> text.endsWith(" EXITS") ? Symptom.Kind.EXIT : Symptom.Kind.NOT_BACK;
    };
  }

  /** Returns some moves with the fields that they have today. */
  private static List<JsonObject> moves(List<JsonObject> old) throws JsonException {
    List<JsonObject> moves = new ArrayList<>();
    for (JsonObject move : old) {
      String form = move.truth("dropsSome", false) ? "PARTIAL" : "PLAIN";
      // That release let the other threads run before a kill.
      JsonObject named =
          move.has("aim")
              ? changed(
                  move,
                  "aim",
                  changed(move.object("aim"), "manner", FaultVariant.THREADS_RUN.name()).fields())
              : move;
      moves.add(changed(changed(named, "outage", outage(move, "kind").name()), "form", form));
      OldMoves.convert(moves.getLast(), true);
    }
    return moves;
  }

  private static Outage outage(JsonObject json, String field) throws JsonException {
    return Outage.including(json.text(field)).orElseThrow(() -> json.wrong(field, "a fault"));
  }

  private static JsonObject changed(JsonObject json, String field, Object value) {
    Map<String, Object> fields = new HashMap<>(json.fields());
    fields.put(field, value);
    return new JsonObject(fields);
  }
}
