package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Shard;

/**
 * Divides the plan among shards, which never hear of each other.
 *
 * <p>Each shard makes the runs that discover points, so all know the same common points, and deal
 * those out by their names. A shard cannot know whether another has seen a rare point, so it keeps
 * that one for itself. No verdict depends on this guess: the check of all shards makes the plan
 * again from all that they have seen, and is not OK if a trial of it has run nowhere.
 */
record Division(Knowledge known, Plan plan) {

  /** A point that has come so often in one shard is taken to come in all. */
  private static final int COMMON_COUNT = 3;

  /** Whether a shard runs an attempt. */
  enum Claim {
    OWN,
    /** It is the shard's own, unless its point turns out to be common. So it runs last. */
    UNLESS_COMMON,
    FOREIGN
  }

  Claim claim(Attempt attempt) {
    Shard shard = known.options.shard();
    boolean hasHistoryHere =
        known.outdated.hasFailed(attempt.key()) || known.ledger.tally(attempt.key()).isPresent();
    if (shard.isWhole() || hasHistoryHere) {
      return Claim.OWN;
    }
    if (attempt.isStorm()) {
      Move.Storm storm = attempt.moves().getFirst().storm().orElseThrow();
      return dealt(known.layout.situations().indexOf(storm.situation()) + (int) storm.variant());
    }
    if (attempt.isCell()) {
      return dealt(Outage.likeliestFirst().indexOf(attempt.outage()) + column(attempt));
    }
    if (attempt.point().isEmpty()) {
      boolean discoversPoints = attempt.share() != Share.SEQUENCES;
      return discoversPoints ? Claim.OWN : dealt(attempt.key().toString());
    }
    return atPoint(attempt, plan.catalog.of(attempt).orElseThrow());
  }

  private Claim atPoint(Attempt attempt, KnownPoint point) {
    boolean followsOwnTrial =
        attempt.share() == Share.LEADS
            || attempt.key().follows().flatMap(known.ledger::tally).isPresent();
    if (followsOwnTrial || !isReachedByAll(point)) {
      return Claim.OWN;
    }
    if (plan.samples().isStandIn(point, attempt.outage())) {
      // Each shard may choose another of the similar points, so the name must be that of them all.
      return dealt(point.nodes() + " " + point.point().kind() + " " + attempt.outage().word());
    }
    // A server spends most of a search at a handful of points of its ordinary work, which are too
    // few to divide evenly. Any other point stays with one shard, which decides when to give it up.
    boolean isSplit = !known.layout.hasTests() && point.origin() == KnownPoint.Origin.WORK;
    if (dealt((isSplit ? attempt.key().inPass(1) : point.key()).toString()) == Claim.OWN) {
      return Claim.OWN;
    }
    return point.count() >= COMMON_COUNT ? Claim.FOREIGN : Claim.UNLESS_COMMON;
  }

  /** Returns true if each shard goes the way on which this one has found a point. */
  private boolean isReachedByAll(KnownPoint point) {
    return switch (point.origin()) {
      // Its count includes what restarts have brought about, so only the wait shows that it is
      // rare.
      case WORK -> point.waitMillis() <= Samples.RARE_MILLIS;
      case NEW_CLUSTER, FIRST_USE, RECOVERY -> true;
      case LONG_OUTAGE -> point.occasion() == KnownPoint.Occasion.CATCHING_UP;
      // Whether a call of ordinary work falls into a start is chance, and each shard has many
      // starts.
      case FAULT_AT_POINT ->
          point.occasion().isOfStart()
              && plan.catalog.comesAtWork(point)
              && point.count() >= COMMON_COUNT;
      case TWO_FAULTS -> false;
    };
  }

  /** Returns the position of a cell's service, or of the role that stands for equal replicas. */
  private int column(Attempt cell) {
    if (cell.nodes().size() > 1) {
      return cell.mainMove().nodes().equals("leader") ? 0 : 1;
    }
    return known.layout.targets().stream()
        .map(Service::node)
        .toList()
        .indexOf(cell.nodes().getFirst());
  }

  /** Similar names have similar hash codes, which the multiplication spreads out. */
  private Claim dealt(String name) {
    return dealt((name.hashCode() * 0x9E3779B9) >>> 16);
  }

  private Claim dealt(int position) {
    return known.options.shard().takes(position) ? Claim.OWN : Claim.FOREIGN;
  }
}
