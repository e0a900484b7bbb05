package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.search.judge.Baseline;
import io.mq.ctl.search.judge.Journal;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Site;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Trust;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.plan.PointCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The conclusions of a search between two calls. The jobs that were running are simply open.
 * Releases up to 0.12.0 saved them under these names, in the place of the {@link Entry entries}.
 *
 * @param slowestMillis the longest time that the system has needed to come back
 * @param spentMillis by the names of the shares
 * @param outdated absent unless it has inherited from a search of other inputs, or a closed one
 * @param lastRun the number of the latest run; 0 in those of old releases
 * @param misses by the keys of the points; empty in those of old releases
 */
public record Saved(
    Baseline.Saved calm,
    ParallelSafety.Answer company,
    PointCatalog.Saved catalog,
    List<Tally> tallies,
    Trust.Saved trust,
    Oddities.Saved oddities,
    List<Suspicion> findings,
    long slowestMillis,
    Map<String, Long> spentMillis,
    Optional<Outdated> outdated,
    List<Journal.Entry> journal,
    Observations observations,
    int lastRun,
    Map<String, Integer> misses)
    implements Knowledge.Saved {

  /** A search that has not begun. */
  public static final Saved START = start(List.of(), Optional.empty());

  private static Saved start(List<KnownPoint> points, Optional<Outdated> outdated) {
    return new Saved(
        Baseline.Saved.of(Optional.empty(), 0, Optional.empty()),
        ParallelSafety.Answer.UNKNOWN,
        new PointCatalog.Saved(points, Map.of(), false),
        List.of(),
        new Trust.Saved(Map.of(), List.of(), false),
        new Oddities.Saved(List.of(), Course.Asked.NONE),
        List.of(),
        0,
        Map.of(),
        outdated,
        List.of(),
        Observations.NONE,
        0,
        Map.of());
  }

  /** Returns the highest number that a run or a finding has had, also one that was dismissed. */
  int lastNumber() {
    return Stream.concat(
            findings.stream().map(Suspicion::id),
            journal.stream().flatMap(it -> it.finding().stream()))
        .reduce(lastRun, Math::max);
  }

  /**
   * Returns the start of the next search, after this one is closed. It inherits only the confirmed
   * findings, and the earlier failures whose trials have not passed since.
   */
  public Saved afterEnd(Layout layout, Options options, BiPredicate<Site, Outcome> accepts) {
    Outdated earlier = outdated.orElse(Outdated.NONE);
    Saved next =
        next(layout, options, accepts, it -> it.isProven() || earlier.hasFailed(it.subject()));
    Outdated failures = next.outdated().orElseThrow().onlyFailures();
    return failures.failed().isEmpty()
        ? START
        : start(next.catalog().points(), Optional.of(failures));
  }

  /**
   * Returns the search after a change of its inputs. It has no results, but knows what to try
   * first, and the way to each point at which something has failed.
   */
  public Saved afterChange(Layout layout, Options options, BiPredicate<Site, Outcome> accepts) {
    return next(layout, options, accepts, _ -> true);
  }

  /** Takes a test of which open findings must be tried again. */
  private Saved next(
      Layout layout,
      Options options,
      BiPredicate<Site, Outcome> accepts,
      Predicate<Suspicion> stays) {
    Knowledge old = new Knowledge(layout, options, this);
    old.findings.accept(accepts);
    List<String> tried = new ArrayList<>();
    for (Tally tally : tallies) {
      // A run that has proved nothing, or has missed its point, does not clear an earlier failure.
      if (old.hasSurvived(tally.attempt())
          || tally.state() == Ledger.State.FAILED
          || !old.outdated.hasFailed(tally.attempt())) {
        tried.add(tally.attempt());
      }
      if (tally.state() == Ledger.State.MISSED && !tally.point().isEmpty()) {
        tried.add(tally.point()); // Its other attempts never run, and must not stay first.
      }
    }
    findings.stream().filter(old.findings::isAccepted).forEach(it -> tried.add(it.subject().key()));
    Outdated all = old.outdated.plus(tried, failures(old, accepts, stays));

    Set<String> selectors =
        new HashSet<>(List.of(Move.SAME, Move.OTHERS, "leader", "follower", "all"));
    layout.targets().forEach(it -> selectors.add(it.selector()));
    return start(
        catalog.points().stream()
            .filter(it -> all.hasFailedAt(it.key()))
            .flatMap(it -> it.in(layout).stream())
            .filter(it ->
                it.prefix().stream()
                    .allMatch(move -> selectors.containsAll(List.of(move.nodes().split(" ")))))
            .toList(),
        Optional.of(all));
  }

  /** Returns the places of the attempts that must pass after a change, by their keys. */
  private Map<String, String> failures(
      Knowledge old, BiPredicate<Site, Outcome> accepts, Predicate<Suspicion> stays) {
    Map<String, String> failed = new HashMap<>();
    for (Suspicion finding : old.findings.open().stream().filter(stays).toList()) {
      // Shortening may have dropped the move that an attempt is named after.
      Attempt subject = finding.subject();
      String place = old.ledger.tally(subject.key()).map(this::place).orElseGet(subject::place);
      // The earlier steps must run again, too, but they have not failed and so are not named.
      finding.recipe().steps().stream()
          .flatMap(step -> Stream.of(step.key(), step.follows()))
          .filter(key -> !key.isEmpty())
          .forEach(key -> failed.putIfAbsent(key, place));
      failed.put(subject.key(), place);
    }
    // These looked like another finding, but its fix need not be theirs.
    old.ledger.all().stream()
        .filter(it -> it.state() == Ledger.State.FAILED)
        .filter(it -> it.outcome().filter(run -> accepts.test(Site.of(it), run)).isEmpty())
        .forEach(it -> failed.put(it.attempt(), place(it)));
    return failed;
  }

  private String place(Tally tally) {
    return catalog.points().stream()
        .filter(it -> it.key().equals(tally.point()))
        .findFirst()
        .map(it -> Attempt.place(tally.outage(), it.point().name()))
        .orElse(Attempt.firstKey(tally.attempt()));
  }
}
