package io.mq.ctl.search.order;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.disk.Loss;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.plan.Plan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Sorts the attempts of the plan. Within each share of the time, the likeliest come first. */
record Ranking(Knowledge known, Plan plan) {
  /** An attempt at a point. */
  private record Slot(Attempt attempt, KnownPoint point) {
    /** A kill before a sync leaves the same files as one after it. */
    boolean addsLittle() {
      return attempt.outage().stopsNodes()
          && !attempt.outage().needsDisk()
          && point.point().syncs();
    }

    /** Returns the order of magnitude of what a failed sync loses; 0 for other faults. */
    int riskedPages() {
      boolean failsSync = attempt.outage().error().filter(DiskError::failsSync).isPresent();
      long pages = failsSync ? Math.ceilDiv(point.point().syncedBytes(), Loss.PAGE) : 0;
      return Long.SIZE - Long.numberOfLeadingZeros(pages);
    }

    /** Returns what the slots have in common that share a turn. */
    List<Object> line() {
      return List.of(attempt.share(), attempt.outage(), attempt.aim().manner(), addsLittle());
    }

    /** Returns how many turns its kind of fault gets, compared with the others. */
    double turns() {
      Outage outage = attempt.outage();
      if (outage.error().isPresent()) {
        // While a node catches up, each error needs a long outage of its own. Dozens of crashes
        // share one.
        return attempt.isLong() ? 0.1 : 1;
      }
      return addsLittle() ? 0.5 : outage.needsDisk() ? 2 : 4;
    }
  }

  List<Attempt> attempts() {
    Stream<Attempt> plain =
        plan.own()
            .filter(it -> it.point().isEmpty())
            .sorted(
                Comparator.comparing((Attempt it) -> !it.key().isFirst())
                    .thenComparing(it -> !hitsDependency(it)));
    return Stream.of(plain, atPoints(true), atPoints(false)).flatMap(some -> some).toList();
  }

  /** Returns true for an outage of a service that others connect to. Those begin the table. */
  boolean hitsDependency(Attempt attempt) {
    return attempt.isCell()
        && attempt.nodes().stream().anyMatch(known.baseline.topology()::isCalled);
  }

  private Stream<Attempt> atPoints(boolean isFirstPass) {
    List<Slot> slots = new ArrayList<>();
    plan.own()
        .filter(it -> it.key().isFirst() == isFirstPass)
        .forEach(it -> plan.catalog.of(it).ifPresent(point -> slots.add(new Slot(it, point))));
    // Rare points and large syncs go first, because ordinary tests say the least about them.
    Optional<KnownPoint> surest = plan.catalog.surestStake();
    slots.sort(
        Comparator.comparing((Slot it) -> !surest.equals(Optional.of(it.point())))
            .thenComparingInt(it -> -it.riskedPages())
            .thenComparingInt(it -> it.point().frequency()));
    // The kinds of faults take turns at the points, so that all begin in the first minutes.
    Map<List<Object>, Integer> lengths = new HashMap<>();
    Map<AttemptId, Double> turns = new HashMap<>();
    for (Slot it : slots) {
      turns.put(it.attempt().key(), (lengths.merge(it.line(), 1, Integer::sum) - 0.5) / it.turns());
    }
    // Of the leads, a reset is the quickest, and its failure is the easiest to judge.
    Comparator<Attempt> byLead =
        Comparator.comparing(it -> it.share() != Share.LEADS || !it.outage().has(Open.RESET));
    return slots.stream()
        .map(Slot::attempt)
        .sorted(byLead.thenComparing(it -> turns.get(it.key())));
  }
}
