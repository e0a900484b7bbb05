package io.mq.ctl.search.words;

import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
    long atPoints,
    List<String> names,
    List<Suspicion> unsettled,
    List<String> ofPoints) {

  static Left of(Progress progress) {
    List<Attempt> open = progress.open();
    long atPoints = open.stream().filter(it -> !it.isStorm() && !it.isCell()).count();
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
    return new Left(atPoints, names, progress.unsettled(), ofPoints);
  }

  List<String> list() {
    return Stream.of(
            names.stream(),
            unsettled.stream().map(it -> "confirming " + it.subject().place()),
            ofPoints.stream())
        .flatMap(some -> some)
        .toList();
  }

}
