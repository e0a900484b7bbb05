package io.mq.ctl.search;

import java.util.List;

/**
 * One thing to try: a fault at a point with what leads there and what follows, or plain outages
 * that may show new points.
 *
 * @param key names it among all attempts of a search
 * @param point the key of its point, or empty
 * @param nodes the ids of all that its faults may hit
 * @param brings the origin of the points that first appear during it
 */
public record Attempt(
    String key,
    String point,
    String fault,
    Share share,
    List<Move> moves,
    List<String> nodes,
    KnownPoint.Origin brings) {

  /**
   * The kinds of work, which share the time by their weights. Otherwise the many points of a
   * recovery, or the slow pauses, would keep all others waiting.
   */
  public enum Share {
    WORK(8),
    /** Between a node's check and its use of the result lies a request. */
    PAUSED_REQUESTS(8),
    LONG_OUTAGES(8),
    RECOVERY(4),
    SECOND_FAULTS(2),
    SEQUENCES(2),
    OTHER_PAUSES(1),
    /** Comes before all others. */
    LEARNING(1);

    final int weight;

    Share(int weight) {
      this.weight = weight;
    }

    /** Returns the number of attempts in a round: {@code maxSize}, scaled by the weight. */
    int roundSize(int maxSize) {
      // A long outage leaves the most behind when it begins on a new cluster.
      if (isLong()) {
        return 1;
      }
      return this == LEARNING ? maxSize : Math.ceilDiv(maxSize * weight, WORK.weight);
    }

    boolean isLong() {
      return this == LONG_OUTAGES || this == SEQUENCES;
    }
  }

  static List<Move> moves(List<Attempt> attempts) {
    return attempts.stream().flatMap(each -> each.moves().stream()).toList();
  }
}
