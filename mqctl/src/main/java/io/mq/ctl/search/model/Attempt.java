package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.model.KnownPoint.Origin;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * One thing to try: the outage of a cell, a fault at a point with what leads there and what
 * follows, or plain outages that may show new points.
 *
 * @param key names it among all attempts of a search
 * @param point the key of its point, or empty
 * @param nodes the ids of all that its moves may hit
 * @param follows the key of the attempt of which it is the second pass, or empty
 */
public record Attempt(
    String key, String point, Share share, List<Move> moves, List<String> nodes, String follows) {

  /** Ends the key of a second form. */
  public static final String SECOND = "|2";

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
    return share == Share.STORMS || share == Share.LONG_STORMS;
  }

  /** Returns the situation of a storm. */
  public Situation situation() {
    return moves.getFirst().storm().orElseThrow().situation();
  }

  public boolean isCell() {
    return share == Share.EVERYDAY
        || share == Share.TABLE
        || share == Share.LONG_CELLS
        || share == Share.CELLS_OF_PEERS;
  }

  /** Returns true for the first form of a cell, which shows what its outage does to the tests. */
  public boolean isPlain() {
    return isCell() && follows.isEmpty();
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

  /** Returns the key of an attempt without the mark of a second form. */
  public static String firstKey(String key) {
    return key.endsWith(SECOND) ? firstKey(key.substring(0, key.length() - SECOND.length())) : key;
  }

  /** Returns the {@link #place} of an outage at the point with this name. */
  public static String place(Outage outage, String point) {
    return outage.word() + " before " + point;
  }

  /** Returns true if it has an outage after which a node must catch up. */
  public boolean isLong() {
    return share == Share.LONG_OUTAGES || share == Share.SEQUENCES;
  }

  /** Returns true for the long outage of a replica that shows the points of catching up. */
  public boolean leavesNodeBehind() {
    return share == Share.LONG_OUTAGES && point.isEmpty();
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

  /** Returns a text such as {@code kill before write log after sync}, as --skip takes it. */
  public String place() {
    return place(UnaryOperator.identity());
  }

  /** Returns the same, with other names for the selectors of its moves. */
  public String place(UnaryOperator<String> names) {
    if (aimed() >= 0) {
      return place(outage(), aim().point());
    }
    if (!point.isEmpty()) {
      // A finding may turn out not to need the point at which it was first seen.
      return outage().word() + " " + names.apply(moves.getLast().nodes());
    }
    return isCell() || isStorm() || !key.equals(sequence(share, moves, it -> it))
        ? firstKey(key)
        : sequence(share, moves, names);
  }

  /** Returns the name of some plain outages in a row, such as {@code long kill db, isolate web}. */
  public static String sequence(Share share, List<Move> moves, UnaryOperator<String> names) {
    return moves.stream()
        // Accepted findings call it so, also where there are only clients to cut it off from.
        .map(move ->
            (move.outage() == Outage.CUT_OFF ? "isolate" : move.kind())
                + " "
                + names.apply(move.nodes()))
        .collect(Collectors.joining(", ", share != Share.RECOVERY ? "long " : "", ""));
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
    return new Attempt(key, point, share, others, nodes, follows);
  }

  public Attempt changing(UnaryOperator<Move> change) {
    return with(moves.stream().map(change).toList());
  }

  public static List<Move> moves(List<Attempt> attempts) {
    return attempts.stream().flatMap(each -> each.moves().stream()).toList();
  }
}
