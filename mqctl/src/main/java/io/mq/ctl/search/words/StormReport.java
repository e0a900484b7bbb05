package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the storms of a search have brought about, in words and tables. */
record StormReport(List<Row> rows, long storms) {

  /** One situation. The counts include all runs of its storms, also the repeats of a finding. */
  record Row(Situation situation, Standing standing, long tries, long reached, long elections) {}

  enum Standing {
    REACHED("Passed"),
    FAILED("Showed a failure"),
    NOT_REACHED("Cut short in every try"),
    UNCLEAR("Proved nothing"),
    STOPPED("Stopped before their end"),
    NOT_TRIED("Not tried"),
    NOT_POSSIBLE("Not possible on this cluster");

    final String heading;

    Standing(String heading) {
      this.heading = heading;
    }

    /** Returns its name for programs. */
    String words() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  boolean hasReachedAny() {
    return rows.stream()
        .anyMatch(it -> it.standing() == Standing.REACHED || it.standing() == Standing.FAILED);
  }

  /** Takes a search, and the attempts whose faults had begun when they were stopped. */
  static StormReport of(Progress progress, List<Attempt> stopped) {
    if (progress.storms().isEmpty()) {
      return new StormReport(List.of(), 0);
    }
    List<Cued.Stormed> played = progress.observations().storms();
    List<Row> rows = new ArrayList<>();
    for (Situation situation : Situation.values()) {
      List<Cued.Stormed> own = played.stream().filter(it -> it.situation() == situation).toList();
      rows.add(
          new Row(
              situation,
              standing(situation, progress, stopped),
              own.stream().mapToLong(Cued.Stormed::tries).sum(),
              own.stream().mapToLong(Cued.Stormed::reached).sum(),
              own.stream().mapToLong(Cued.Stormed::elections).sum()));
    }
    return new StormReport(rows, played.size());
  }

  private static Standing standing(Situation situation, Progress progress, List<Attempt> stopped) {
    Predicate<Attempt> isOwn = it -> it.isStorm() && it.situation() == situation;
    List<Tally> tallies =
        progress.storms().stream()
            .filter(isOwn)
            .flatMap(it -> progress.tally(it.key()).stream())
            .toList();
    List<Tally> passed = tallies.stream().filter(it -> it.state() == State.PASSED).toList();
    if (tallies.stream().anyMatch(it -> it.state() == State.FAILED)
        || progress.allFindings().stream().map(Suspicion::subject).anyMatch(isOwn)) {
      return Standing.FAILED;
    }
    if (!passed.isEmpty()) {
      boolean isReached =
          passed.stream()
              .flatMap(it -> it.outcome().stream())
              .flatMap(it -> it.notes().storms().stream())
              .anyMatch(it -> it.reached() > 0);
      return isReached ? Standing.REACHED : Standing.NOT_REACHED;
    }
    if (!tallies.isEmpty()) {
      return Standing.UNCLEAR;
    }
    if (stopped.stream().anyMatch(isOwn)) {
      return Standing.STOPPED;
    }
    return progress.layout().situations().contains(situation)
        ? Standing.NOT_TRIED
        : Standing.NOT_POSSIBLE;
  }

  /** Returns sentences with the elections and the situations; empty if no storm is planned. */
  Optional<String> sentence() {
    if (isEmpty()) {
      return Optional.empty();
    }

    StringBuilder text =
        new StringBuilder(
            storms == 0
                ? "No storm has run to its end."
                : "%s ran, with %s."
                    .formatted(
                        Words.count(storms, "storm"),
                        Words.count(rows.stream().mapToLong(Row::elections).sum(), "election")));
    rows.stream()
        .collect(
            Collectors.groupingBy(
                Row::standing,
                TreeMap::new,
                Collectors.mapping(it -> it.situation().toString(), Collectors.toList())))
        .forEach((standing, names) ->
            text.append(
                " "
                    + standing.heading
                    + ": "
                    + Excerpt.some(names, standing == Standing.NOT_TRIED ? 3 : names.size())
                    + "."));
    return Optional.of(text.toString());
  }

  /** Returns the same for programs. The names are stable. */
  List<Map<String, Object>> asMaps() {
    return rows.stream()
        .map(it ->
            Json.object(
                "situation",
                it.situation().toString(),
                "result",
                it.standing().words(),
                "tries",
                it.tries(),
                "reached",
                it.reached(),
                "elections",
                it.elections()))
        .toList();
  }
}
