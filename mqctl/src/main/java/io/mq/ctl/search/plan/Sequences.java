package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.KnownPoint.Origin;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Selection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans the plain outages that lead to more code: restarts show the points of a recovery, and long
 * outages those of catching up. Their number depends only on the number of services.
 */
record Sequences(Knowledge known, Plan plan) {

  private static final long LONG_MILLIS = 12_000;
  private static final long MAX_AWAY_MILLIS = 24_000;
  private static final long RESTART_MILLIS = 4_000;
  private static final int IN_A_ROW = 3;

  private static final Outage CRASH = Outage.KILL;
  private static final Outage STOP = Outage.RESTART;
  private static final Outage LOSS = Outage.POWER_LOSS;

  List<Attempt> attempts() {
    if (!known.baseline.seeksPoints()) {
      return List.of();
    }
    List<String> replicas = replicas();
    List<Attempt> attempts = new ArrayList<>(restarts(replicas));
    fallingBehind(replicas).ifPresent(attempts::add);
    // An application has its long outages in the table. Only replicas have more to catch up on.
    Selection selection = known.options.selection();
    if (selection.isOfAllPoints() || (selection.isOfWholeServices() && known.baseline.hasRoles())) {
      List<Move> outages = longOutages(replicas);
      boolean wantsAll = !known.layout.hasTests() || known.options.isDeep() || !replicas.isEmpty();
      Stream.concat(
              wantsAll ? sequences(outages).stream() : Stream.empty(), failed(List.of(), outages))
          .forEach(moves -> attempts.add(attempt(Share.SEQUENCES, moves, known.targets())));
    }
    return List.copyOf(attempts);
  }

  /**
   * Returns the sequences of some outages that continue a start, and that failed before a change. A
   * deep search or another release may have tried others than this one would.
   */
  private Stream<List<Move>> failed(List<Move> start, List<Move> outages) {
    return outages.stream()
        .map(next -> Stream.concat(start.stream(), Stream.of(next)).toList())
        .filter(moves -> known.outdated.hasFailedAfter(place(Share.SEQUENCES, moves)))
        .flatMap(moves ->
            Stream.concat(
                known.outdated.hasFailed(AttemptId.of(place(Share.SEQUENCES, moves)))
                    ? Stream.of(moves)
                    : Stream.empty(),
                failed(moves, outages)));
  }

  /** Returns true if some moves take long, because they keep a node away. */
  static boolean hasLongOutage(List<Move> moves) {
    return moves.stream().anyMatch(it -> it.aim().isEmpty() && it.forMillis() >= LONG_MILLIS);
  }

  /** A node without files recovers in one way, and one replica stands for all. */
  private List<Attempt> restarts(List<String> replicas) {
    List<Attempt> attempts = new ArrayList<>();
    for (String node : known.targets()) {
      boolean hasFiles = files().anyMatch(point -> point.nodes().contains(node));
      boolean isOwnKind = hasFiles && (!replicas.contains(node) || replicas.getLast().equals(node));
      Stream.of(CRASH, LOSS, STOP)
          .filter(outage -> plan.mayUse(node, outage) && (outage == CRASH || isOwnKind))
          .map(outage -> after(outage, known.selectors(List.of(node)), 0))
          .forEach(move -> attempts.add(attempt(Share.RECOVERY, List.of(move), List.of(node))));
    }
    return attempts;
  }

  private Optional<Attempt> fallingBehind(List<String> replicas) {
    // How long it must stay away is known only after the second run without faults.
    if (replicas.isEmpty()
        || known.baseline.isSecondNext()
        || !plan.mayUse(replicas.getLast(), CRASH)) {
      return Optional.empty();
    }
    boolean areAll = replicas.equals(known.targets());
    // Killing a follower causes no election, so it misses more writes than a leader would.
    String behind =
        areAll && plan.mayUseAll(CRASH) ? "follower" : known.selectors(List.of(replicas.getLast()));
    // The others must get through their rarest step, which tends to be the one that trims their
    // log.
    long rarestMillis =
        files()
            .filter(it -> it.origin() == Origin.WORK)
            .mapToLong(KnownPoint::waitMillis)
            .max()
            .orElse(0);
    long awayMillis =
        Math.max(longMillis(), Math.min(rarestMillis + RESTART_MILLIS, MAX_AWAY_MILLIS));
    List<Move> moves = new ArrayList<>(List.of(Move.after(0, CRASH, behind, awayMillis)));
    if (areAll && plan.mayUseAll(STOP)) {
      // Many programs take a snapshot when they stop, and then cannot send their log any more.
      moves.add(
          Move.during(awayMillis - RESTART_MILLIS, STOP, Move.OTHERS, 0).injecting("terminate"));
    }
    return Optional.of(attempt(Share.LONG_OUTAGES, moves, replicas));
  }

  /**
   * Returns each outage alone, and then followed by the next two. So each meets a new cluster, and
   * also one that has been through other outages. The single ones come first, because a point keeps
   * the way on which it was first seen.
   */
  private static List<List<Move>> sequences(List<Move> outages) {
    List<Move> twice = new ArrayList<>(outages);
    twice.addAll(outages);
    List<List<Move>> all = new ArrayList<>();
    for (int length : List.of(1, IN_A_ROW)) {
      for (int first = 0; first < outages.size(); first++) {
        if (!outages.get(first).nodes().equals(Move.SAME)) {
          all.add(twice.stream().skip(first).limit(length).toList());
        }
      }
    }
    return all;
  }

  /** Returns the moves of which sequences consist. */
  private List<Move> longOutages(List<String> replicas) {
    List<Move> moves = new ArrayList<>();
    boolean isByRole = replicas.equals(known.targets());
    for (Outage outage : List.of(CRASH, Outage.CUT_OFF, Outage.PAUSE)) {
      if (isByRole && plan.mayUseAll(outage)) {
        moves.add(after(outage, "leader", longMillis()));
        moves.add(after(outage, Move.SAME, longMillis()));
      } else if (known.layout.services().size() > 1 && !outage.has(Open.FROZEN)) {
        known.targets().stream()
            .filter(node -> plan.mayUse(node, outage))
            .map(node -> after(outage, known.selectors(List.of(node)), longMillis()))
            .forEach(moves::add);
      }
    }
    if (isByRole && plan.mayUseAll(LOSS)) {
      moves.add(after(LOSS, "all", 0));
    }
    return moves;
  }

  private Stream<KnownPoint> files() {
    return plan.catalog.all().stream()
        .filter(each -> each.isOfFile() && !plan.isOfDependency(each));
  }

  /** Returns three or more nodes that write the same files, or none. */
  private List<String> replicas() {
    Map<String, Set<String>> writers = new TreeMap<>();
    files()
        .filter(each -> each.origin() == Origin.WORK)
        .forEach(it ->
            writers.computeIfAbsent(it.point().name(), _ -> new HashSet<>()).addAll(it.nodes()));
    return writers.values().stream()
        .filter(nodes -> nodes.size() >= 3)
        .max(Comparator.comparingInt(Set::size))
        .map(nodes -> known.targets().stream().filter(nodes::contains).toList())
        .orElse(List.of());
  }

  private Move after(Outage outage, String nodes, long forMillis) {
    Move move = Move.after(known.pace().settleMillis(), outage, nodes, forMillis);
    // Accepted findings name a sequence by the kinds of its faults, so these must not change.
    if (outage == STOP) {
      return move.injecting("terminate");
    }
    // A node that clients still reach may take writes that it must give up when it catches up.
    return outage == Outage.CUT_OFF && known.targets().size() > 1
        ? move.injecting("isolate")
        : move;
  }

  private long longMillis() {
    return Math.max(LONG_MILLIS, 2 * known.pace().forMillis());
  }

  private static Attempt attempt(Share share, List<Move> moves, List<String> nodes) {
    return new Attempt(AttemptId.of(place(share, moves)), share, moves, nodes);
  }

  private static Place.Sequence place(Share share, List<Move> moves) {
    return Place.Sequence.of(share != Share.RECOVERY, moves, it -> it);
  }
}
