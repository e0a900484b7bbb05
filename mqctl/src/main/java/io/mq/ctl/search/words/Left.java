package io.mq.ctl.search.words;

import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a search would still do if it were continued. It has no estimate of the time, which depends
 * on the load of the machine and on the points that later trials discover.
 *
 * @param names of the outages and storms among that
 * @param unsettled the findings that need more runs
 * @param ofPoints what is left at points, in words
 */
record Left(
    long storms,
    long outages,
    long atPoints,
    List<String> names,
    List<Suspicion> unsettled,
    List<String> ofPoints) {

  static Left of(Progress progress) {
    List<Attempt> open = progress.open();
    long storms = open.stream().filter(Attempt::isStorm).count();
    long outages = open.stream().filter(Attempt::isCell).count();
    long atPoints = open.size() - storms - outages;
    boolean hasPlan = progress.pace().isPresent();
    List<String> ofPoints = new ArrayList<>();
    if (progress.seeksPoints() && !hasPlan) {
      ofPoints.add("all points");
    }
    if (atPoints > 0) {
      ofPoints.add(Words.count(atPoints, "trial") + " at points");
    }
    if (progress.seeksPoints() && hasPlan && progress.needsBaseline()) {
      ofPoints.add("a longer run without faults");
    }
    List<String> names =
        hasPlan
            ? open.stream()
                .filter(it -> it.isCell() || it.isStorm())
                .map(it -> it.place() + TrialNames.manner(it, Integer.MAX_VALUE))
                .distinct()
                .toList()
            : progress.cells().stream().map(Cell::name).toList();
    return new Left(storms, outages, atPoints, names, progress.unsettled(), ofPoints);
  }

  /** Returns a list for people. A violation that lacks some repeats is confirmed already. */
  List<String> list() {
    return list(it -> it.isProven() ? "more repeats of " : "confirming ");
  }

  List<String> list(Function<Suspicion, String> verb) {
    return Stream.of(
            names.stream(),
            unsettled.stream().map(it -> verb.apply(it) + it.subject().place()),
            ofPoints.stream())
        .flatMap(some -> some)
        .toList();
  }

  /** Returns a sentence with the numbers of the trials; empty if none is left. */
  Optional<String> sentence() {
    List<String> parts = new ArrayList<>();
    if (storms > 0) {
      parts.add(Words.count(storms, "storm trial"));
    }
    if (outages > 0) {
      parts.add(ofOutages());
    }
    if (atPoints > 0) {
      parts.add(Words.count(atPoints, "trial") + " at points");
    }
    return parts.isEmpty() ? Optional.empty() : Optional.of("Left: " + Excerpt.and(parts) + ".");
  }

  /** A cell of the table may need several trials or none, so these are never called outages. */
  String ofOutages() {
    return Words.count(outages, "outage trial");
  }
}
