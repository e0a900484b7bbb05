package io.mq.ctl.search.words;

import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import java.util.ArrayList;
import java.util.List;

/**
 * What a search would still do if it were continued. It has no estimate of the time, which depends
 * on the load of the machine and on the points that later trials discover.
 *
 * @param atPoints how many of its trials strike at points
 * @param list its outages and storms, the findings that need more runs, and then the points
 */
record Left(long atPoints, List<String> list) {

  static Left of(Progress progress) {
    List<Attempt> open = progress.open();
    long atPoints = open.stream().filter(it -> !it.isStorm() && !it.isCell()).count();
    boolean hasPlan = progress.pace().isPresent();
    List<String> list = new ArrayList<>();
    if (hasPlan) {
      open.stream()
          .filter(it -> it.isCell() || it.isStorm())
          .map(it -> it.place() + TrialNames.manner(it, Integer.MAX_VALUE))
          .distinct()
          .forEach(list::add);
    } else {
      progress.cells().forEach(it -> list.add(it.name()));
    }
    for (Suspicion finding : progress.unsettled()) {
      // Further runs of a violation only shorten it, and count how often it shows.
      list.add((finding.isProven() ? "repeating " : "confirming ") + finding.subject().place());
    }
    if (progress.seeksPoints() && !hasPlan) {
      list.add("all points");
    }
    if (atPoints > 0) {
      list.add(Words.count(atPoints, "trial") + " at points");
    }
    if (progress.seeksPoints() && hasPlan && progress.needsBaseline()) {
      list.add("a longer run without faults");
    }
    return new Left(atPoints, list);
  }
}
