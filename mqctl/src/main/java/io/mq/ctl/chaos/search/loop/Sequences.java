package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Attempt.Share;
import io.mq.ctl.chaos.search.loop.KnownPoint.Origin;
import io.mq.ctl.os.point.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The source of plain outages that lead to more code: restarts show the points of a recovery, and
 * long outages those of catching up. A long one that has brought new points is extended by another.
 */
final class Sequences implements Source {

  private static final long LONG_MILLIS = 12_000;
  private static final long MAX_AWAY_MILLIS = 24_000;
  private static final long RESTART_MILLIS = 4_000;
  private static final int MAX_MOVES = 3;
  private static final int MAX_SEQUENCES = 200;

  @Override
  public List<Attempt> attempts(Knowledge known) {
    if (!known.seeksPoints()) {
      return List.of();
    }
    List<String> replicas = replicas(known);
    List<Attempt> attempts = new ArrayList<>(restarts(known, replicas));
    fallingBehind(known, replicas).ifPresent(attempts::add);
    if (known.options.selection().isOfAllPoints()) {
      List<Move> next = longOutages(known, replicas);
      Stream.concat(Stream.of(List.<Move>of()), known.fruitful().stream().map(Attempt::moves))
          .filter(start -> start.size() < MAX_MOVES)
          .flatMap(
              start ->
                  next.stream()
                      .filter(move -> !start.isEmpty() || !move.nodes().equals(Move.SAME))
                      .map(move -> Stream.concat(start.stream(), Stream.of(move)).toList()))
          .limit(MAX_SEQUENCES)
          .forEach(moves -> attempts.add(attempt(Share.SEQUENCES, moves, known.targets())));
    }
    return attempts;
  }

  /** A node without files recovers in one way, and one replica stands for all. */
  private static List<Attempt> restarts(Knowledge known, List<String> replicas) {
    List<Attempt> attempts = new ArrayList<>();
    for (String node : known.targets()) {
      boolean hasFiles = files(known).anyMatch(point -> point.nodes().contains(node));
      boolean isOwnKind = hasFiles && (!replicas.contains(node) || replicas.getLast().equals(node));
      Stream.of(Outage.KILL, Outage.POWER_LOSS, Outage.RESTART)
          .filter(outage -> known.mayUse(node, outage) && (outage == Outage.KILL || isOwnKind))
          .map(outage -> after(known, outage, known.selectors(List.of(node)), 0))
          .forEach(move -> attempts.add(attempt(Share.RECOVERY, List.of(move), List.of(node))));
    }
    return attempts;
  }

  private static Optional<Attempt> fallingBehind(Knowledge known, List<String> replicas) {
    // How long it must stay away is known only after the second run without faults.
    if (replicas.isEmpty()
        || known.calm.isSecondNext()
        || !known.mayUse(replicas.getLast(), Outage.KILL)) {
      return Optional.empty();
    }
    boolean areAll = replicas.equals(known.targets());
    // Killing a follower causes no election, so it misses more writes than a leader would.
    String behind =
        areAll && known.mayUseAll(Outage.KILL)
            ? "follower"
            : known.selectors(List.of(replicas.getLast()));
    // The others must get through their rarest step, which tends to be the one that trims their
    // log.
    long rarestMillis =
        files(known)
            .filter(it -> it.origin() == Origin.WORK)
            .mapToLong(KnownPoint::waitMillis)
            .max()
            .orElse(0);
    long awayMillis =
        Math.max(longMillis(known), Math.min(rarestMillis + RESTART_MILLIS, MAX_AWAY_MILLIS));
    List<Move> moves = new ArrayList<>(List.of(Move.after(0, Outage.KILL, behind, awayMillis)));
    if (areAll && known.mayUseAll(Outage.RESTART)) {
      // Many programs take a snapshot when they stop, and then cannot send their log any more.
      moves.add(Move.during(awayMillis - RESTART_MILLIS, Outage.RESTART, Move.OTHERS, 0));
    }
    return Optional.of(attempt(Share.LONG_OUTAGES, moves, replicas));
  }

  /** Returns the moves of which sequences consist. */
  private static List<Move> longOutages(Knowledge known, List<String> replicas) {
    List<Move> moves = new ArrayList<>();
    boolean isByRole = replicas.equals(known.targets());
    for (Outage outage : List.of(Outage.KILL, Outage.CUT_OFF, Outage.PAUSE)) {
      if (isByRole && known.mayUseAll(outage)) {
        moves.add(after(known, outage, "leader", longMillis(known)));
        moves.add(after(known, outage, Move.SAME, longMillis(known)));
      } else if (known.layout.services().size() > 1 && outage != Outage.PAUSE) {
        known.targets().stream()
            .filter(node -> known.mayUse(node, outage))
            .map(node -> after(known, outage, known.selectors(List.of(node)), longMillis(known)))
            .forEach(moves::add);
      }
    }
    if (isByRole && known.mayUseAll(Outage.POWER_LOSS)) {
      moves.add(after(known, Outage.POWER_LOSS, "all", 0));
    }
    return moves;
  }

  private static Stream<KnownPoint> files(Knowledge known) {
    return known.catalog.all().stream().filter(each -> each.point().kind() == Point.Kind.FILE);
  }

  /** Returns three or more nodes that write the same files, or none. */
  private static List<String> replicas(Knowledge known) {
    Map<String, Set<String>> writers = new TreeMap<>();
    files(known)
        .filter(each -> each.origin() == Origin.WORK)
        .forEach(
            it ->
                writers
                    .computeIfAbsent(it.point().name(), _ -> new HashSet<>())
                    .addAll(it.nodes()));
    return writers.values().stream()
        .filter(nodes -> nodes.size() >= 3)
        .max(Comparator.comparingInt(Set::size))
        .map(nodes -> known.targets().stream().filter(nodes::contains).toList())
        .orElse(List.of());
  }

  private static Move after(Knowledge known, Outage outage, String nodes, long forMillis) {
    return Move.after(known.pace().settleMillis(), outage, nodes, forMillis);
  }

  private static long longMillis(Knowledge known) {
    return Math.max(LONG_MILLIS, 2 * known.pace().forMillis());
  }

  private static Attempt attempt(Share share, List<Move> moves, List<String> nodes) {
    String key =
        moves.stream()
            .map(move -> move.outage().faults().getFirst().kind() + " " + move.nodes())
            .collect(Collectors.joining(", ", share != Share.RECOVERY ? "long " : "", ""));
    return new Attempt(key, "", share, moves, nodes, "");
  }
}
