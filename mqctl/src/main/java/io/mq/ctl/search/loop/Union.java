package io.mq.ctl.search.loop;

import io.mq.ctl.search.judge.Baseline;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Trust;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.plan.PointCatalog;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Joins the conclusions of two shards. It keeps each finding and each point of both, so the plan
 * that follows is that of a search which has seen all that they have.
 */
final class Union {

  /** Of two results of one attempt, a failure counts most, and then a fault that has struck. */
  private static final Comparator<Tally> BY_WEIGHT =
      Comparator.comparing((Tally it) -> it.state() == State.FAILED)
          .thenComparing(it -> it.state().hasStruck())
          .thenComparing(Tally::isDoubt)
          .thenComparing(Tally::isFinal)
          .thenComparingInt(Tally::runs);

  private Union() {}

  static Conclusions of(Conclusions one, Conclusions other) {
    // Both have numbered their findings from 1.
    int offset = one.lastRun();
    List<Suspicion> findings =
        other.findings().stream().map(it -> it.numbered(it.id() + offset)).toList();

    return new Conclusions(
        calm(one.calm(), other.calm()),
        other.company() == ParallelSafety.Answer.UNKNOWN
                || one.company() == ParallelSafety.Answer.NO
            ? one.company()
            : other.company(),
        catalog(one, other),
        byKey(
            both(one.tallies(), other.tallies()), Tally::attempt, BinaryOperator.maxBy(BY_WEIGHT)),
        trust(one.trust(), other.trust()),
        new Oddities.Conclusions(
            both(one.oddities().seen(), other.oddities().seen()),
            one.oddities().asked().plus(other.oddities().asked())),
        both(one.findings(), findings),
        Math.max(one.slowestMillis(), other.slowestMillis()),
        both(one.spentMillis(), other.spentMillis(), Long::sum),
        Stream.concat(one.outdated().stream(), other.outdated().stream()).reduce(Union::outdated),
        one.observations().plus(other.observations()),
        offset + other.lastRun(),
        both(one.misses(), other.misses(), Integer::sum));
  }

  private static Baseline.Conclusions calm(Baseline.Conclusions one, Baseline.Conclusions other) {
    // A shard whose load has never passed knows nothing about the nodes.
    List<Baseline.Conclusions> passed =
        Stream.of(one, other).filter(it -> it.pace().isPresent()).toList();
    Baseline.Conclusions first = passed.isEmpty() ? other : passed.getFirst();
    Baseline.Conclusions last = passed.isEmpty() ? other : passed.getLast();
    return new Baseline.Conclusions(
        // A slower suite gets fewer trials, so the slowest shard has left out the others.
        passed.stream()
            .flatMap(it -> it.pace().stream())
            .max(Comparator.comparingLong(Pace::usualMillis)),
        Math.max(one.nextMillis(), other.nextMillis()),
        one.hasRoles() || other.hasRoles(),
        both(one.ended(), other.ended()).stream().distinct().toList(),
        first.empty().stream().filter(last.empty()::contains).toList(),
        first.topology().plus(last.topology()),
        one.passesOnce() || other.passesOnce(),
        one.supervisorProblem().isEmpty() ? other.supervisorProblem() : one.supervisorProblem(),
        one.obstacle().or(other::obstacle),
        one.badRun().or(other::badRun));
  }

  /** Each point keeps the easier of its two ways, unless only the other one has led to it. */
  private static PointCatalog.Conclusions catalog(Conclusions one, Conclusions other) {
    Map<PointId, Boolean> reachedByOne = reached(one);
    Map<PointId, Boolean> reachedByOther = reached(other);
    BinaryOperator<KnownPoint> better =
        (a, b) -> {
          Boolean isReached = reachedByOne.get(a.key());
          boolean onlyOneWayWorks =
              isReached != null && Boolean.valueOf(!isReached).equals(reachedByOther.get(a.key()));
          // The origins are ordered by how easily a fault gets to their points.
          boolean keepsFirst = onlyOneWayWorks ? isReached : a.origin().compareTo(b.origin()) <= 0;
          return keepsFirst ? a.plus(b) : b.plus(a);
        };
    return new PointCatalog.Conclusions(
        byKey(both(one.catalog().points(), other.catalog().points()), KnownPoint::key, better),
        both(one.catalog().folded(), other.catalog().folded(), (own, _) -> own),
        one.catalog().isCutOff() || other.catalog().isCutOff());
  }

  /** Says of each point that a shard has waited for whether any fault has struck there. */
  private static Map<PointId, Boolean> reached(Conclusions shard) {
    Map<PointId, Boolean> reached = new HashMap<>();
    for (Tally tally : shard.tallies()) {
      tally
          .point()
          .ifPresent(it -> reached.merge(it, tally.state().hasStruck(), Boolean::logicalOr));
    }
    return reached;
  }

  private static Trust.Conclusions trust(Trust.Conclusions one, Trust.Conclusions other) {
    return new Trust.Conclusions(
        both(
            one.cells(),
            other.cells(),
            BinaryOperator.maxBy(Comparator.comparingInt(Trust.Runs::count))),
        both(one.flaky(), other.flaky()).stream().distinct().toList(),
        one.toleratesDiskErrors() || other.toleratesDiskErrors());
  }

  private static Outdated outdated(Outdated one, Outdated other) {
    return new Outdated(
        both(one.ranks(), other.ranks(), Math::min),
        both(one.missed(), other.missed(), Math::min),
        both(one.failed(), other.failed(), (own, _) -> own));
  }

  private static <T> List<T> both(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }

  private static <K, T> Map<K, T> both(Map<K, T> one, Map<K, T> other, BinaryOperator<T> merge) {
    Map<K, T> all = new LinkedHashMap<>(one);
    other.forEach((key, value) -> all.merge(key, value, merge));
    return all;
  }

  private static <K, T> List<T> byKey(List<T> values, Function<T, K> key, BinaryOperator<T> merge) {
    Map<K, T> all = new LinkedHashMap<>();
    values.forEach(it -> all.merge(key.apply(it), it, merge));
    return List.copyOf(all.values());
  }
}
