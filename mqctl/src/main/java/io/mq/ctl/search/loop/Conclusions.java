package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.search.judge.Baseline;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Trust;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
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
 * What follows from some {@link Entry entries}, between two calls. The jobs that were running are
 * simply open. Nothing saves it: a search of a release up to 0.12.0 is converted into it each time
 * that it is read.
 *
 * @param slowestMillis the longest time that the system has needed to come back
 * @param spentMillis by the names of the shares
 * @param outdated absent unless it has inherited from a search of other inputs, or a closed one
 * @param lastRun the number of the latest run, which no finding exceeds
 * @param misses by the keys of the points; empty in those of old releases
 */
public record Conclusions(
    Baseline.Conclusions calm,
    ParallelSafety.Answer company,
    PointCatalog.Conclusions catalog,
    List<Tally> tallies,
    Trust.Conclusions trust,
    Oddities.Conclusions oddities,
    List<Suspicion> findings,
    long slowestMillis,
    Map<String, Long> spentMillis,
    Optional<Outdated> outdated,
    Observations observations,
    int lastRun,
    Map<PointId, Integer> misses)
    implements Knowledge.Earlier {

  /** A search that has not begun. */
  public static final Conclusions START = start(List.of(), Optional.empty());

  private static Conclusions start(List<KnownPoint> points, Optional<Outdated> outdated) {
    return new Conclusions(
        Baseline.Conclusions.of(Optional.empty(), 0, Optional.empty()),
        ParallelSafety.Answer.UNKNOWN,
        new PointCatalog.Conclusions(points, Map.of(), false),
        List.of(),
        new Trust.Conclusions(Map.of(), List.of(), false),
        new Oddities.Conclusions(List.of(), Course.Asked.NONE),
        List.of(),
        0,
        Map.of(),
        outdated,
        Observations.NONE,
        0,
        Map.of());
  }

  /** Returns a search that has no results, but knows what to try first. */
  public static Conclusions of(Entry.Inherited inherited) {
    return start(inherited.points(), Optional.of(inherited.outdated()));
  }

  /**
   * Returns the start of the next search, after this one is closed. It inherits only the confirmed
   * findings, and the earlier failures whose trials have not passed since.
   */
  public Optional<Entry.Inherited> afterEnd(
      Layout layout, Options options, BiPredicate<Place, Outcome> accepts) {
    Outdated earlier = outdated.orElse(Outdated.NONE);
    Entry.Inherited next =
        next(
            layout, options, accepts, it -> it.isProven() || earlier.hasFailed(it.subject().key()));
    return next.outdated().failed().isEmpty()
        ? Optional.empty()
        : Optional.of(new Entry.Inherited(next.outdated().onlyFailures(), next.points()));
  }

  /**
   * Returns the search after a change of its inputs. It has no results, but knows what to try
   * first, and the way to each point at which something has failed.
   */
  public Entry.Inherited afterChange(
      Layout layout, Options options, BiPredicate<Place, Outcome> accepts) {
    return next(layout, options, accepts, _ -> true);
  }

  /** Takes a test of which open findings must be tried again. */
  private Entry.Inherited next(
      Layout layout,
      Options options,
      BiPredicate<Place, Outcome> accepts,
      Predicate<Suspicion> stays) {
    Knowledge old = new Knowledge(layout, options, this);
    old.findings.accept(accepts);
    List<AttemptId> tried = new ArrayList<>();
    List<PointId> missed = new ArrayList<>();
    for (Tally tally : tallies) {
      // A run that has proved nothing, or has missed its point, does not clear an earlier failure.
      if (old.hasSurvived(tally.attempt())
          || tally.state() == Ledger.State.FAILED
          || !old.outdated.hasFailed(tally.attempt())) {
        tried.add(tally.attempt());
      }
      if (tally.state() == Ledger.State.MISSED) {
        // Its other attempts never run, and must not stay first.
        tally.point().ifPresent(missed::add);
      }
    }
    findings.stream().filter(old.findings::isAccepted).forEach(it -> tried.add(it.subject().key()));
    Outdated all = old.outdated.plus(tried, missed, failures(old, accepts, stays));

    Set<String> selectors =
        new HashSet<>(List.of(Move.SAME, Move.OTHERS, "leader", "follower", "all"));
    layout.targets().forEach(it -> selectors.add(it.selector()));
    return new Entry.Inherited(
        all,
        catalog.points().stream()
            .filter(it -> all.hasFailedAt(it.key()))
            .flatMap(it -> it.in(layout).stream())
            .filter(it ->
                it.prefix().stream()
                    .allMatch(move -> selectors.containsAll(List.of(move.nodes().split(" ")))))
            .toList());
  }

  /** Returns the places of the attempts that must pass after a change, by their keys. */
  private Map<AttemptId, Place> failures(
      Knowledge old, BiPredicate<Place, Outcome> accepts, Predicate<Suspicion> stays) {
    Map<AttemptId, Place> failed = new HashMap<>();
    for (Suspicion finding : old.findings.open().stream().filter(stays).toList()) {
      AttemptId subject = finding.subject().key();
      // The earlier steps must run again, too, but they have not failed and so are not named.
      finding.recipe().steps().stream()
          .flatMap(step -> Stream.concat(Stream.of(step.key()), step.key().follows().stream()))
          .forEach(key -> failed.putIfAbsent(key, subject.place()));
      failed.put(subject, subject.place());
    }
    // These looked like another finding, but its fix need not be theirs.
    old.ledger.all().stream()
        .filter(it -> it.state() == Ledger.State.FAILED)
        .filter(it -> it.outcome().filter(run -> accepts.test(it.attempt().place(), run)).isEmpty())
        .forEach(it -> failed.put(it.attempt(), it.attempt().place()));
    return failed;
  }
}
