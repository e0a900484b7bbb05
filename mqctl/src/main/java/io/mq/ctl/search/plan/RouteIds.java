package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.os.point.MessageName;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the ids in routes that look like words, as in {@code /users/alice}. A word of a route comes
 * in each run of the tests, while an id comes in one, and no fault could wait for it. The requests
 * with such ids become one point with {@link MessageName#ANY_PART}, which counts as a sample.
 */
final class RouteIds {

  /** So few words may as well be rare routes, so they also stay points of their own. */
  private static final int FEW = 6;

  /** How long work with an id may go on after the test that has made it up. */
  private static final long LATE_NANOS = 1_000_000_000;

  private static final String NUMBER = "/#";

  private record Request(MessageName name, PointReached reached) {}

  private final Result run;
  private final long testNanos;

  /** Each {@link #place} of the known points, with the word that follows it. */
  private final Set<String> known = new HashSet<>();

  /** By the route before them, the words of the known points that ordinary work does not bring. */
  private final Map<String, Set<String>> rare = new HashMap<>();

  private RouteIds(Result run, Collection<KnownPoint> points) {
    this.run = run;
    testNanos = run.tests().usualMillis() * 1_000_000;
    points.stream()
        .sorted(Comparator.comparing(it -> it.origin() != KnownPoint.Origin.WORK))
        .forEach(it -> MessageName.ofRoute(it.point().name()).ifPresent(name -> note(it, name)));
  }

  private void note(KnownPoint point, MessageName name) {
    for (int at = 0; at < name.parts().size(); at++) {
      String word = name.parts().get(at);
      if (known.add(place(name, at) + word) && point.origin() != KnownPoint.Origin.WORK) {
        rare.computeIfAbsent(place(name, at), _ -> new HashSet<>()).add(word);
      }
    }
  }

  /** Of random ids, some have digits and some do not. The same routes follow both. */
  private static String place(MessageName name, int at) {
    return name.routeBefore(at).replace(MessageName.ANY_PART, NUMBER);
  }

  /** Returns the points of a run, with one for all requests that differ only in such ids. */
  static List<PointReached> fold(Result run, Collection<KnownPoint> points) {
    List<PointReached> all = new ArrayList<>();
    List<Request> requests = new ArrayList<>();
    for (PointReached each : run.sights().points()) {
      MessageName.ofRoute(each.point().name())
          .filter(name -> !name.parts().isEmpty())
          .ifPresentOrElse(name -> requests.add(new Request(name, each)), () -> all.add(each));
    }
    if (!requests.isEmpty()) {
      List<Request> folded = new RouteIds(run, points).fold(requests, 0);
      groups(folded, it -> it.reached().node() + " " + it.name().text())
          .values()
          .forEach(same -> all.add(sum(same)));
    }
    return all;
  }

  /** Folds the parts of some routes from a position on. */
  private List<Request> fold(List<Request> requests, int at) {
    List<Request> all = new ArrayList<>();
    List<Request> longer = new ArrayList<>();
    requests.forEach(it -> (it.name().parts().size() > at ? longer : all).add(it));
    groups(longer, it -> place(it.name(), at))
        .forEach((route, below) -> all.addAll(fold(foldPart(route, below, at), at + 1)));
    return all;
  }

  /** Folds the part that follows a route. */
  private List<Request> foldPart(String route, List<Request> below, int at) {
    Map<String, List<Request>> words = groups(below, it -> it.name().parts().get(at));
    List<String> passing =
        words.keySet().stream()
            .filter(word -> !word.equals(NUMBER) && !word.equals(MessageName.ANY_PART))
            .filter(word -> !known.contains(route + word) && !recurs(words.get(word)))
            .toList();
    // Each trial would otherwise bring new points, and those would need more trials.
    boolean keepsGrowing = rare.getOrDefault(route, Set.of()).size() > FEW;
    boolean hasIds =
        keepsGrowing
            || known.contains(route + MessageName.ANY_PART)
            || words.containsKey(MessageName.ANY_PART);
    if (!hasIds && !comeInSeveralRuns(passing.stream().map(words::get).toList())) {
      return below;
    }
    List<Request> all = new ArrayList<>();
    words.forEach((word, requests) -> {
      boolean isId = passing.contains(word);
      if (isId) {
        requests.forEach(it -> all.add(new Request(it.name().withAnyPart(at), it.reached())));
      }
      if (!isId || (!hasIds && passing.size() <= FEW)) {
        all.addAll(requests);
      }
    });
    return all;
  }

  /** A fault can make the requests of one test go on for long, and bring routes of its own. */
  private boolean isWithoutFaults() {
    return run.faults().begun().isEmpty();
  }

  private boolean recurs(List<Request> requests) {
    long first = first(requests);
    long last = requests.stream().mapToLong(it -> it.reached().lastTime()).max().orElseThrow();
    long ready = run.sights().readyNanos();
    boolean outlastsFirstRun = first <= ready && ready + LATE_NANOS < last;
    return isWithoutFaults() && (outlastsFirstRun || last - first > 2 * testNanos + LATE_NANOS);
  }

  /** Returns true if some words have first come about a run of the tests apart, or more. */
  private boolean comeInSeveralRuns(List<List<Request>> words) {
    LongSummaryStatistics times = words.stream().mapToLong(RouteIds::first).summaryStatistics();
    return isWithoutFaults()
        && words.size() > 1
        && times.getMax() - times.getMin() >= testNanos * 3 / 4;
  }

  private static long first(List<Request> requests) {
    return requests.stream().mapToLong(it -> it.reached().time()).min().orElseThrow();
  }

  private static PointReached sum(List<Request> same) {
    List<PointReached> all =
        same.stream()
            .map(Request::reached)
            .sorted(Comparator.comparingLong(PointReached::time))
            .toList();
    PointReached first = all.getFirst();
    long count = 0;
    long last = first.time();
    long gapMillis = 0;
    for (PointReached each : all) {
      count += each.count();
      gapMillis = Math.max(gapMillis, Math.max(each.gapMillis(), (each.time() - last) / 1_000_000));
      last = Math.max(last, each.lastTime());
    }
    return new PointReached(
        first.time(),
        first.node(),
        first.point().renamed(same.getFirst().name().text()),
        count,
        last,
        gapMillis,
        first.isStarting());
  }

  private static Map<String, List<Request>> groups(
      List<Request> requests, Function<Request, String> key) {
    return requests.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }
}
