package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Remark;
import io.mq.shared.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a search has covered at points, in words and tables. */
final class Coverage {

  private static final List<String> COLUMNS =
      List.of("nodes", "point", "count", "first seen", "status", "faults", "occasion");

  /** A point counts as tried only if a fault has struck there, and a check has followed. */
  private enum Standing {
    TRIED,
    LEFT,
    NOT_REACHED_AGAIN,
    SKIPPED
  }

  private record Row(Progress.PointResults place, String nodes) {

    String name() {
      return place.point().point().name();
    }

    Standing standing() {
      if (place.wasTried()) {
        return Standing.TRIED;
      }
      if (place.left() > 0 || place.tallies().stream().anyMatch(it -> it.state() != State.MISSED)) {
        return Standing.LEFT;
      }
      return place.tallies().isEmpty() && place.point().origin() != KnownPoint.Origin.FIRST_USE
          ? Standing.SKIPPED
          : Standing.NOT_REACHED_AGAIN;
    }

    List<String> cells() {
      return List.of(
          nodes,
          name(),
          Long.toString(place.point().count()),
          word(place.point().origin()),
          word(standing()),
          place.tallies().stream()
              .map(it -> it.outage().word() + " " + word(it.state()))
              .distinct()
              .collect(Collectors.joining(", ")),
          place.point().occasion() == KnownPoint.Occasion.WORK
              ? "at work"
              : word(place.point().occasion()));
    }

    private static String word(KnownPoint.Origin origin) {
      return switch (origin) {
        case WORK -> "at work";
        case NEW_CLUSTER -> "on a new cluster";
        case RECOVERY -> "after a restart";
        case LONG_OUTAGE -> "after a long outage";
        case FAULT_AT_POINT -> "after a fault at a point";
        case TWO_FAULTS -> "after two faults at points";
        case FIRST_USE -> "as the load began";
      };
    }

    private static String word(Enum<?> value) {
      return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final Progress progress;
  private final List<Row> rows;
  private final long left;
  private final long trials;

  /** Takes the number of the trials at points that are left. */
  Coverage(Progress progress, long left) {
    this.progress = progress;
    rows =
        progress.points().stream()
            .map(place ->
                new Row(place, String.join(" ", progress.layout().names(place.point().nodes()))))
            .sorted(Comparator.comparing(Row::nodes).thenComparing(Row::name))
            .toList();
    this.left = left;
    List<AttemptId> storms = progress.storms().stream().map(Attempt::key).toList();
    trials =
        progress.tallies().stream()
            .filter(it -> !it.isCell() && !storms.contains(it.attempt()))
            .mapToLong(Tally::runs)
            .sum();
  }

  private long count(Standing standing) {
    return rows.stream().filter(row -> row.standing() == standing).count();
  }

  boolean hasTried() {
    return count(Standing.TRIED) > 0;
  }

  /** Returns true if no trial at a point is left, and no run that may show more of them. */
  boolean isComplete() {
    return !progress.needsBaseline() && left == 0;
  }

  /** Returns the names of the points at which no fault has struck, not even in a stopped trial. */
  List<String> untried(Set<PointId> stoppedAt) {
    return rows.stream()
        .filter(row ->
            row.standing() != Standing.TRIED && !stoppedAt.contains(row.place().point().key()))
        .map(Row::name)
        .distinct()
        .toList();
  }

  /**
   * Returns a sentence such as {@code Faults were tried at 21 of 23 points ...}, which counts no
   * point twice. {@link Left} counts what remains.
   */
  String sentence() {
    if (rows.isEmpty()) {
      return "mqctl saw no request or file operation at which to inject a fault.";
    }
    long unreached = count(Standing.NOT_REACHED_AGAIN);
    long skipped = count(Standing.SKIPPED);
    return "Faults were tried at %d of %s%d points (single requests or file operations), in %s%s%s.%s"
        .formatted(
            count(Standing.TRIED),
            samples() == 0 ? "" : "at least ",
            rows.size(),
            Words.count(trials, "trial"),
            unreached == 0 ? "" : "; " + unreached + " did not occur again",
            skipped == 0 ? "" : "; " + skipped + " skipped",
            aboutSamples());
  }

  /** Returns how many of the points that were tried stand for several requests or calls. */
  private long samples() {
    return rows.stream()
        .filter(row -> row.standing() == Standing.TRIED)
        .filter(row -> progress.plan().catalog.standsForSeveral(row.place().point()))
        .count();
  }

  private String aboutSamples() {
    String shared =
        " At %d of them, each fault hit only a sample of the requests or calls that share the point."
            .formatted(samples());
    String similar =
        " Some faults were tried at only a sample of similar requests; --deep tries them at all.";
    return (samples() == 0 ? "" : shared) + (progress.plan().samplesMessages() ? similar : "");
  }

  /** Returns a doubt if there were too many points to count them all. */
  Optional<Outcome> cutOff() {
    Outcome doubt =
        Outcome.of(Remark.Why.TOO_MANY_POINTS.about(""))
            .signed(List.of("unclear: TOO_MANY_POINTS"));
    return progress.plan().catalog.conclusions().isCutOff() ? Optional.of(doubt) : Optional.empty();
  }

  /**
   * Returns a sentence with the outages that were not aimed at points, because they always fail.
   */
  Optional<String> notAimed() {
    List<String> words = progress.plan().notAimed().stream().map(Outage::word).sorted().toList();
    return words.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "These faults were not tried at some points, because they already fail as plain"
                + " outages: "
                + String.join(", ", words)
                + ".");
  }

  /** Returns the headings, and then a row for each point. No cell has a tab or a line break. */
  List<List<String>> table() {
    return Stream.concat(Stream.of(COLUMNS), rows.stream().map(Row::cells)).toList();
  }

  /** Returns everything for programs. The names are stable. */
  Map<String, Object> asMap(List<Map<String, Object>> findings) {
    return Json.object(
        "seen",
        (long) rows.size(),
        "tried",
        count(Standing.TRIED),
        "sampled",
        samples(),
        "not_reached_again",
        count(Standing.NOT_REACHED_AGAIN),
        "skipped",
        count(Standing.SKIPPED),
        "trials",
        trials,
        "trials_left",
        left,
        "findings",
        findings);
  }
}
