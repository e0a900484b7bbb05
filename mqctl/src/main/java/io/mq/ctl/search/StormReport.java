package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.loop.Progress;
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

  /** One situation. The counts are those of its storms that passed. */
  private record Row(
      Situation situation, Standing standing, long tries, long reached, long elections) {}

  private enum Standing {
    REACHED,
    FAILED,
    NOT_REACHED,
    NOT_TRIED,
    NOT_POSSIBLE;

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
    boolean hasFailed =
        progress.storms().stream()
            .filter(it -> it.situation() == situation)
            .flatMap(it -> progress.tally(it.key()).stream())
            .anyMatch(it -> it.state() == Ledger.State.FAILED);
    long reached = passed.stream().mapToLong(Cued.Stormed::reached).sum();
    Standing untried =
        progress.layout().situations().contains(situation)
            ? Standing.NOT_TRIED
            : Standing.NOT_POSSIBLE;
    Standing otherwise = passed.isEmpty() ? untried : Standing.NOT_REACHED;
    return new Row(
        situation,
        hasFailed ? Standing.FAILED : reached > 0 ? Standing.REACHED : otherwise,
        passed.stream().mapToLong(Cued.Stormed::tries).sum(),
        reached,
        passed.stream().mapToLong(Cued.Stormed::elections).sum());
  }

  /** Returns a sentence with the elections and the situations; empty if no storm is planned. */
  Optional<String> sentence() {
    if (isEmpty()) {
      return Optional.empty();
    }
    StringBuilder text =
        new StringBuilder(
            "Consensus: %2$s in the %1$s without a finding"
                .formatted(
                    Outlook.count(progress.passedStorms().size(), "storm"),
                    Outlook.count(rows().mapToLong(Row::elections).sum(), "election")));
    rows()
        .collect(
            Collectors.groupingBy(
                Row::standing,
                TreeMap::new,
                Collectors.mapping(it -> it.situation().toString(), Collectors.joining(", "))))
        .forEach((standing, names) -> text.append("; " + standing.words() + ": " + names));
    return Optional.of(text + ".");
  }

  /** Returns the headings and a row for each situation; empty if no storm is planned. */
  List<List<String>> table() {
    return Stream.concat(
            Stream.of(List.of("storm", "result", "reached", "elections", "aim"))
                .filter(_ -> !isEmpty()),
            rows()
                .map(
                    it ->
                        List.of(
                            it.situation().toString(),
                            it.standing().words(),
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
