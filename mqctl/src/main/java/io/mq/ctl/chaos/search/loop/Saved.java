package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.judge.Baseline;
import io.mq.ctl.chaos.search.judge.Finding;
import io.mq.ctl.chaos.search.judge.Knowledge;
import io.mq.ctl.chaos.search.judge.Ledger.Tally;
import io.mq.ctl.chaos.search.judge.Oddities;
import io.mq.ctl.chaos.search.judge.ParallelSafety;
import io.mq.ctl.chaos.search.judge.Trust;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Topology;
import io.mq.ctl.chaos.search.plan.PointCatalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that a later call needs to continue a search. The jobs that were running are simply open.
 *
 * @param fruitful the long outages that have brought new points
 * @param slowestMillis the longest time that the system has needed to come back
 * @param spentMillis by the names of the shares
 */
public record Saved(
    Baseline.Saved calm,
    ParallelSafety.Answer company,
    PointCatalog.Saved catalog,
    List<Tally> tallies,
    Trust.Saved trust,
    Oddities.Saved oddities,
    List<Finding> findings,
    List<Attempt> fruitful,
    long slowestMillis,
    Map<String, Long> spentMillis)
    implements Knowledge.Saved {

  /** A search that has not begun. */
  public static final Saved START =
      new Saved(
          new Baseline.Saved(
              Optional.empty(),
              0,
              false,
              List.of(),
              List.of(),
              Topology.UNKNOWN,
              false,
              "",
              Optional.empty()),
          ParallelSafety.Answer.UNKNOWN,
          new PointCatalog.Saved(List.of(), List.of(), Map.of(), false),
          List.of(),
          new Trust.Saved(Map.of(), List.of(), false),
          new Oddities.Saved(List.of(), List.of(), List.of()),
          List.of(),
          List.of(),
          0,
          Map.of());
}
