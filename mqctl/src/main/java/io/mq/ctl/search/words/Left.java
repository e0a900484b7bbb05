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
 * @param trials the one count of the remaining work that people see; 0 until there is a plan
 * @param atPoints how many of its trials strike at points
 * @param list its outages and storms, the findings that need more runs, and then the points
 */
record Left(long trials, long atPoints, List<String> list) {

  private static final int MAX_NAMED = 6;

  /** A run without faults counts, because it can add trials. */
  static long trials(Progress progress) {
    return progress.open().size() + (progress.needsBaseline() ? 1L : 0L);
  }

  /** Returns a blank and a sentence that names what comes next, or nothing if nothing is left. */
  String sentence() {
    if (list.isEmpty()) {
      return "";
    }
    List<String> names =
        list.stream()
            .limit(MAX_NAMED)
            .map(it -> it.equals(ofPoints(atPoints)) ? "trials at points" : it)
            .toList();
    boolean hasMore = list.size() > MAX_NAMED;
    boolean needsCount = trials > 0 && (hasMore || atPoints > 0);
    return " Left: "
        + Words.some(names)
        + (hasMore ? " and others" : "")
        + (needsCount ? " (" + Words.count(trials, "trial") + " in all)." : ".");
  }

  private static String ofPoints(long trials) {
    return Words.count(trials, "trial") + " at points";
  }

  static Left of(Progress progress) {
    List<Attempt> open = progress.open();
    long atPoints = open.stream().filter(it -> !it.isStorm() && !it.isCell()).count();
    boolean hasPlan = progress.pace().isPresent();
    List<String> list = new ArrayList<>();
    if (hasPlan) {
      open.stream()
          .filter(it -> it.isCell() || it.isStorm())
          .map(it -> it.name() + TrialNames.manner(it, Integer.MAX_VALUE))
          .distinct()
          .forEach(list::add);
    } else {
      progress.cells().forEach(it -> list.add(it.name()));
    }
    for (Suspicion finding : progress.unsettled()) {
      // Further runs of a violation only shorten it, and count how often it shows.
      list.add((finding.isProven() ? "repeating " : "confirming ") + finding.subject().name());
    }
    if (progress.seeksPoints() && !hasPlan) {
      list.add("all points");
    }
    if (atPoints > 0) {
      list.add(ofPoints(atPoints));
    }
    if (progress.seeksPoints() && hasPlan && progress.needsBaseline()) {
      list.add("a longer run without faults");
    }
    return new Left(hasPlan ? trials(progress) : 0, atPoints, list);
  }
}
