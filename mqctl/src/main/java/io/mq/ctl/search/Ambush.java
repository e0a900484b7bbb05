package io.mq.ctl.search;

import io.mq.ctl.point.Point;
import io.mq.ctl.point.PointPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Attempts that differ only in their points, and wait for them together. The first point that comes
 * decides which attempt has run. Rare points are thus waited for once, and not one after the other.
 */
record Ambush(List<Attempt> attempts) {

  private Attempt first() {
    return attempts.getFirst();
  }

  private static int last(Attempt attempt) {
    return IntStream.range(0, attempt.moves().size())
        .filter(i -> attempt.moves().get(i).aim().isPresent())
        .max()
        .orElse(-1);
  }

  private static Move aimed(Attempt attempt) {
    return attempt.moves().get(last(attempt));
  }

  /** Returns true if an attempt could wait together with these. */
  boolean takes(Attempt other) {
    return last(first()) >= 0 && last(other) >= 0 && shape(first()).equals(shape(other));
  }

  private static List<Object> shape(Attempt attempt) {
    Move move = aimed(attempt);
    List<Move> rest = new ArrayList<>(attempt.moves());
    rest.remove(last(attempt));
    return List.of(
        rest,
        move.kind(),
        move.overlaps() ? move.nodes() : "",
        move.aim().orElseThrow().times(),
        move.aim().orElseThrow().unsyncedBytes(),
        Point.Kind.of(move.aim().orElseThrow().point()));
  }

  /** Returns the moves that wait for all points. */
  List<Move> moves() {
    if (attempts.size() == 1) {
      return first().moves();
    }
    List<Move> all = attempts.stream().map(Ambush::aimed).toList();
    List<Move.Aim> aims = all.stream().flatMap(move -> move.aim().stream()).toList();
    Move.Aim aim =
        new Move.Aim(
            String.join(PointPattern.OR, aims.stream().map(Move.Aim::point).toList()),
            aims.getFirst().times(),
            aims.getFirst().unsyncedBytes(),
            aims.stream().mapToLong(Move.Aim::withinMillis).max().orElseThrow());
    String nodes =
        all.stream()
            .flatMap(move -> Stream.of(move.nodes().split(" ")))
            .distinct()
            .collect(Collectors.joining(" "));
    List<Move> moves = new ArrayList<>(first().moves());
    moves.set(last(first()), all.getFirst().on(nodes).before(aim, all.getFirst().dropsSome()));
    return moves;
  }

  /**
   * Returns the attempt whose point has come, or else the first.
   *
   * @param struck the names of the points at which its moves have struck, by their positions
   */
  Attempt winner(IntFunction<Optional<String>> struck) {
    Optional<String> point = attempts.size() == 1 ? Optional.empty() : struck.apply(last(first()));
    return attempts.stream()
        .filter(
            attempt ->
                point
                    .filter(
                        name ->
                            new PointPattern(aimed(attempt).aim().orElseThrow().point())
                                .matches(name))
                    .isPresent())
        .findFirst()
        .orElse(first());
  }

  static List<Attempt> attempts(List<Ambush> round) {
    return round.stream().flatMap(each -> each.attempts().stream()).toList();
  }
}
