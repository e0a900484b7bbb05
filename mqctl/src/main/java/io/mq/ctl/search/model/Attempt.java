package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.model.KnownPoint.Origin;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One thing to try: the outage of a cell, a fault at a point with what leads there and what
 * follows, or plain outages that may show new points.
 *
 * @param nodes the ids of all that its moves may hit
 */
public record Attempt(AttemptId key, Share share, List<Move> moves, List<String> nodes) {

  /**
   * The kinds of work, which share the time by their weights. Otherwise the many points of a
   * recovery, or the slow pauses, would keep all others waiting. A server under a built-in workload
   * has met plain outages all its life, so there the points get more of the time.
   */
  public enum Share {
    /** The first two passes of the storms, which outweigh all other trials together. */
    STORMS(768),
    /** Their last pass, which must leave time for the points. */
    LONG_STORMS(16),
    /** The cells of the everyday answer. The rest of the table does not pay for them. */
    EVERYDAY(48),
    TABLE(32, 8),
    /** The long outages of the table. They mostly wait, so they begin beside the others. */
    LONG_CELLS(32, 4),
    /** Under a built-in workload, the cells that test how the nodes find each other again. */
    CELLS_OF_PEERS(2),
    /** The points that were near when a fault at no point made something fail. */
    LEADS(64),
    /** Confirming and shortening findings. */
    FINDINGS(16),
    WORK(8, 16),
    /** Between a node's check and its use of the result lies a request. */
    PAUSED_REQUESTS(8, 2),
    /** Many resets in a row, of which each may cost a pool one connection. */
    LEAKS(8),
    LONG_OUTAGES(8, 16),
    RECOVERY(4),
    /** That of the points at work. */
    SECOND_PASS(4),
    /**
     * The runs that find most of the points of a server: the second without faults, and the first
     * in which a node catches up.
     */
    LEARNING(64),
    /** Runs without faults. */
    CALM(4),
    SECOND_FAULTS(2),
    SEQUENCES(2),
    OTHER_PAUSES(1);

    private final int withTests;
    private final int withWorkload;

    Share(int weight) {
      this(weight, weight);
    }

    Share(int withTests, int withWorkload) {
      this.withTests = withTests;
      this.withWorkload = withWorkload;
    }

    public int weight(Layout layout) {
      return layout.hasTests() ? withTests : withWorkload;
    }
  }

  public boolean isStorm() {
    return key.place() instanceof Place.Storm;
  }

  /** Returns the situation of a storm. */
  public Situation situation() {
    return moves.getFirst().storm().orElseThrow().situation();
  }

  public boolean isCell() {
    return key.place() instanceof Place.Cell;
  }

  /** Returns true for the first form of a cell, which shows what its outage does to the tests. */
  public boolean isPlain() {
    return isCell() && key.isFirst();
  }

  /** Returns true if one of its moves strikes several times. */
  public boolean isCounted() {
    return moves.stream().anyMatch(move -> move.times() > 1);
  }

  /**
   * Returns true if it is no harsher than the plain outage, and only strikes at another moment.
   * Tests that passed in the plain outage must then pass here too.
   */
  public boolean expectsTestsToPass() {
    return isCell() ? !isPlain() && isCounted() : !isCounted();
  }

  public Optional<PointId> point() {
    return key.point();
  }

  /** Returns true if it has an outage after which a node must catch up. */
  public boolean isLong() {
    return share == Share.LONG_OUTAGES || share == Share.SEQUENCES;
  }

  /** Returns true for the long outage of a replica that shows the points of catching up. */
  public boolean leavesNodeBehind() {
    return share == Share.LONG_OUTAGES && point().isEmpty();
  }

  /**
   * Returns true if it has left out its way to the point, because the attempt before it leads
   * there.
   */
  public boolean isChained() {
    return moves.getFirst().isRelative();
  }

  /** Returns the position of its last move at a point; negative if it has none. */
  public int aimed() {
    int index = moves.size() - 1;
    while (index >= 0 && moves.get(index).aim().isEmpty()) {
      index--;
    }
    return index;
  }

  /** Returns the aim of that move, which it must have. */
  public Move.Aim aim() {
    return moves.get(aimed()).aim().orElseThrow();
  }

  /** Returns the move that it is about; the others only lead there, or check. */
  public Move mainMove() {
    return aimed() < 0 ? moves.getLast() : moves.get(aimed());
  }

  public Outage outage() {
    return mainMove().outage();
  }

  /** Returns the {@link Place#name} of what is left of it, since a finding may need fewer moves. */
  public String name() {
    return name(UnaryOperator.identity());
  }

  /** Returns the same, with other names for the selectors of its moves. */
  String name(UnaryOperator<String> names) {
    if (aimed() >= 0) {
      return Place.before(outage(), aim().point());
    }
    return switch (key.place()) {
      // A finding may turn out not to need the point at which it was first seen.
      case Place.AtPoint _ -> outage().word() + " " + names.apply(moves.getLast().nodes());
      case Place.Sequence all when all.steps().size() == moves.size() ->
          Place.Sequence.of(all.isLong(), moves, names).name();
      case Place.Cell _, Place.Storm _, Place.Sequence _ -> key.place().name();
    };
  }

  /** Returns the origin of the points that first appear during it. */
  public Origin brings() {
    long aims = moves.stream().filter(move -> move.aim().isPresent()).count();
    if (aims == 0) {
      return isLong() ? Origin.LONG_OUTAGE : Origin.RECOVERY;
    }
    return aims == 1 ? Origin.FAULT_AT_POINT : Origin.TWO_FAULTS;
  }

  public Attempt with(List<Move> others) {
    return new Attempt(key, share, others, nodes);
  }

  public Attempt changing(UnaryOperator<Move> change) {
    return with(moves.stream().map(change).toList());
  }

  public static List<Move> moves(List<Attempt> attempts) {
    return attempts.stream().flatMap(each -> each.moves().stream()).toList();
  }
}
