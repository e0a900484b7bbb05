package io.mq.ctl.chaos.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.search.judge.Knowledge;
import io.mq.ctl.chaos.search.model.KnownPoint;
import io.mq.ctl.chaos.search.model.KnownPoint.Origin;
import io.mq.ctl.os.point.Point;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Keeps the plan for an application as large as the kinds of things that it does. A service that
 * fills a tree of folders, or speaks a rich protocol, has many points of one kind, and one of those
 * stands for them all. With {@code --deep}, and for a point that the user names, each stands for
 * itself.
 */
final class Samples {

  /** A kind with more points is crowded. */
  private static final int FEW = 6;

  private static final Pattern PORT = Pattern.compile(" on [0-9]+");
  private static final Pattern TEMPORARY = Pattern.compile("(?i)[ /.]te?mp[^ ]*/");

  private final Knowledge known;

  /** The keys of the points of crowded kinds, and of those among them that stand for the others. */
  private final Set<String> crowded = new HashSet<>();

  private final Set<String> chosen = new HashSet<>();

  Samples(Knowledge known, Collection<KnownPoint> points) {
    this.known = known;
    if (!known.isOfApplication()) {
      return;
    }
    List<KnownPoint> unnamed =
        points.stream()
            .filter(it -> it.hasWay() && !known.options.selection().names(it.point()))
            .toList();
    // Whoever has many files of one kind also has a few of each other kind, and finds more of them
    // with each restart.
    Set<List<String>> withTrees =
        kinds(unnamed, _ -> false).stream()
            .filter(kind -> kind.size() > FEW && isFile(kind.getFirst()))
            .map(kind -> kind.getFirst().nodes())
            .collect(Collectors.toSet());
    Predicate<KnownPoint> isInTree = it -> isFile(it) && withTrees.contains(it.nodes());
    Set<String> struck = known.ledger.struckPoints();
    for (List<KnownPoint> kind : kinds(unnamed, isInTree)) {
      if (kind.size() > FEW || isInTree.test(kind.getFirst())) {
        kind.forEach(it -> crowded.add(it.key()));
        chosen.add(Collections.min(kind, order(struck)).key());
      }
    }
  }

  private static Collection<List<KnownPoint>> kinds(
      List<KnownPoint> points, Predicate<KnownPoint> isInTree) {
    return points.stream()
        .collect(
            Collectors.groupingBy(
                it ->
                    List.of(
                        it.nodes(),
                        it.point().verb(),
                        PORT.matcher(isFile(it) ? "" : it.point().name())
                            .results()
                            .map(MatchResult::group)
                            .toList(),
                        isInTree.test(it) || it.origin() == Origin.WORK)))
        .values();
  }

  /**
   * A choice stays once a fault has struck there. Before that, the best point comes with the load,
   * and soon. Among messages it is a rare one, since most of the frequent ones only read.
   */
  private static Comparator<KnownPoint> order(Set<String> struck) {
    return Comparator.comparing((KnownPoint it) -> !struck.contains(it.key()))
        .thenComparing(it -> it.origin() != Origin.WORK || it.count() < 2)
        .thenComparing(it -> TEMPORARY.matcher(it.point().name()).find())
        .thenComparing(it -> isFile(it) ? it.waitMillis() : it.count())
        .thenComparing(KnownPoint::key);
  }

  private static boolean isFile(KnownPoint point) {
    return point.point().kind() == Point.Kind.FILE;
  }

  /** Each request and each reply may be the one that is lost or repeated, so none is left out. */
  boolean wants(KnownPoint point, Outage outage) {
    return standsForItsKind(point)
        || (!isFile(point) && (outage.has(Open.CLOSED) || outage.has(Open.RESET)));
  }

  boolean wantsSecondPass(KnownPoint point) {
    if (!known.isOfApplication()) {
      return true;
    }
    return isFile(point)
        ? !crowded.contains(point.key())
        : point.origin() == Origin.WORK && standsForItsKind(point);
  }

  /** Returns true if another point of its kind is tried in its place. */
  boolean leavesOut(KnownPoint point) {
    return isFile(point) && !standsForItsKind(point);
  }

  private boolean standsForItsKind(KnownPoint point) {
    return !crowded.contains(point.key()) || chosen.contains(point.key());
  }
}
