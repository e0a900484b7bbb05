package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the storms of a search have brought about, in words and tables. */
record StormReport(Progress progress) {

  /** One situation. The counts include its storms that have a finding. */
  private record Row(
      Situation situation, Standing standing, long tries, long reached, long elections) {}

  private enum Standing {
    REACHED("Passed"),
    FAILED("Showed a failure"),
    NOT_REACHED("Cut short in every try"),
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
    return progress.storms().isEmpty();
  }

  boolean hasReachedAny() {
    return rows().anyMatch(it -> it.reached() > 0 || it.standing() == Standing.FAILED);
  }

  private Stream<Row> rows() {
    return Stream.of(Situation.values()).filter(_ -> !isEmpty()).map(this::row);
  }

  private Row row(Situation situation) {
    List<Cued.Stormed> passed =
        progress.passedStorms().stream().filter(it -> it.situation() == situation).toList();
    List<Cued.Stormed> played = played().filter(it -> it.situation() == situation).toList();
    boolean hasFailed =
        played.size() > passed.size()
            || progress.storms().stream()
                .filter(it -> it.situation() == situation)
                .flatMap(it -> progress.tally(it.key()).stream())
                .anyMatch(it -> it.state() == Ledger.State.FAILED);
    long reached = played.stream().mapToLong(Cued.Stormed::reached).sum();
    Standing untried =
        progress.layout().situations().contains(situation)
            ? Standing.NOT_TRIED
            : Standing.NOT_POSSIBLE;
    Standing otherwise = passed.isEmpty() ? untried : Standing.NOT_REACHED;
    return new Row(
        situation,
        hasFailed ? Standing.FAILED : reached > 0 ? Standing.REACHED : otherwise,
        played.stream().mapToLong(Cued.Stormed::tries).sum(),
        reached,
        played.stream().mapToLong(Cued.Stormed::elections).sum());
  }

  private Stream<Cued.Stormed> played() {
    Stream<Outcome> failed =
        progress.storms().stream()
            .map(Attempt::key)
            .flatMap(
                key ->
                    progress.allFindings().stream()
                        .filter(it -> it.subject().key().equals(key))
                        .map(Suspicion::outcome)
                        .findFirst()
                        .or(
                            () ->
                                progress
                                    .tally(key)
                                    .filter(it -> it.state() == Ledger.State.FAILED)
                                    .flatMap(Ledger.Tally::outcome))
                        .stream());
    return Stream.concat(
        progress.passedStorms().stream(), failed.flatMap(it -> it.notes().storms().stream()));
  }

  /** Returns sentences with the elections and the situations; empty if no storm is planned. */
  Optional<String> sentence() {
    if (isEmpty()) {
      return Optional.empty();
    }
    long storms = played().count();
    StringBuilder text =
        new StringBuilder(
            storms == 0
                ? "No storm has run to its end."
                : "%s ran, with %s."
                    .formatted(
                        Outlook.count(storms, "storm"),
                        Outlook.count(rows().mapToLong(Row::elections).sum(), "election")));
    rows()
        .collect(
            Collectors.groupingBy(
                Row::standing,
                TreeMap::new,
                Collectors.mapping(it -> it.situation().toString(), Collectors.toList())))
        .forEach(
            (standing, names) ->
                text.append(
                    " "
                        + standing.heading
                        + ": "
                        + Excerpt.some(names, standing == Standing.NOT_TRIED ? 3 : names.size())
                        + "."));
    return Optional.of(text.toString());
  }

  /** Returns the headings and a row for each situation; empty if no storm is planned. */
  List<List<String>> table() {
    return Stream.concat(
            Stream.of(List.of("storm", "result", "complete tries", "elections", "aim"))
                .filter(_ -> !isEmpty()),
            rows()
                .map(
                    it ->
                        List.of(
                            it.situation().toString(),
                            it.standing().heading.toLowerCase(Locale.ROOT),
                            it.reached() + " of " + it.tries(),
                            Long.toString(it.elections()),
                            it.situation().aim)))
        .toList();
  }

  /** Returns the same for programs. The names are stable. */
  List<Map<String, Object>> asMaps() {
    return rows()
        .map(
            it ->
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
