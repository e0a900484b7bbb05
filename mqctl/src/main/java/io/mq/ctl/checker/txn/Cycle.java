package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Level.Order;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Transactions of which each must come before the next, and the last before the first. */
final class Cycle {

  /** An edge with the steps that prove it, which are NONE for sessions and real time. */
  record Edge(Dependency kind, int from, int to, int fromStep, int toStep) {}

  private final Transactions history;
  private final int[] members;
  private final Edge[] edges;
  private final Order order;
  private final boolean avoidsAnti;

  /** By transaction, its place among the members, or NONE. */
  private final int[] places;

  /** By member and junction of a key, the read that leads into it. */
  private final Map<List<Integer>, Integer> intoJunctions = new HashMap<>();

  /**
   * Derives the edges again, because the graph does not store what proves them.
   *
   * @param avoidsAnti whether to show any other edge rather than an anti-dependency
   */
  Cycle(Inference inference, int[] members, Order order, boolean avoidsAnti) {
    this.order = order;
    this.avoidsAnti = avoidsAnti;
    this.history = inference.history;
    this.members = members;
    this.edges = new Edge[members.length];
    this.places = Ints.none(history.size());
    for (int i = 0; i < members.length; i++) {
      places[members[i]] = i;
    }
    inference.derive(this::consider);
    for (int i = 0; i < members.length; i++) {
      int next = members[(i + 1) % members.length];
      if (history.returnIndex(members[i]) < history.callIndex(next)) {
        consider(Dependency.REAL_TIME, members[i], next, NONE, NONE);
        if (history.process(members[i]).equals(history.process(next))) {
          consider(Dependency.PROCESS, members[i], next, NONE, NONE);
        }
      }
    }
  }

  private void consider(Dependency kind, int from, int to, int fromStep, int toStep) {
    if (to >= places.length) {
      if (places[from] != NONE) {
        intoJunctions.put(List.of(from, to), fromStep);
      }
      return;
    }
    if (places[to] == NONE || !kind.holdsIn(order)) {
      return;
    }
    int place = Math.floorMod(places[to] - 1, members.length);
    if (kind == Dependency.ONWARD) {
      Integer read = intoJunctions.get(List.of(members[place], from));
      if (read != null) {
        consider(Dependency.READ_WRITE, members[place], to, read, toStep);
      }
    } else if (from == members[place]
        && (edges[place] == null || isBetter(kind, edges[place].kind()))) {
      edges[place] = new Edge(kind, from, to, fromStep, toStep);
    }
  }

  private boolean isBetter(Dependency kind, Dependency other) {
    return (avoidsAnti && kind.isAnti() != other.isAnti())
        ? other.isAnti()
        : kind.compareTo(other) < 0;
  }

  List<Edge> edges() {
    return Arrays.asList(edges);
  }

  /**
   * Names the cycle by its edges.
   *
   * @param hasCommitted whether all members are known to have committed
   */
  Anomaly anomaly(boolean hasCommitted) {
    int anti = 0;
    boolean isAdjacent = false;
    boolean isOrdered = false;
    boolean isOfWrites = true;
    for (int i = 0; i < edges.length; i++) {
      Dependency kind = edges[i].kind();
      anti += kind.isAnti() ? 1 : 0;
      isAdjacent |= kind.isAnti() && edges[(i + 1) % edges.length].kind().isAnti();
      isOrdered |= kind.order() != Order.ANY;
      isOfWrites &=
          kind == Dependency.WRITE_WRITE
              || kind == Dependency.REAL_TIME
              || kind == Dependency.PROCESS;
    }
    Anomaly plain;
    if (anti > 0) {
      plain = isAdjacent ? Anomaly.G2_ITEM : anti > 1 ? Anomaly.G_NONADJACENT : Anomaly.G_SINGLE;
    } else {
      plain = isOfWrites && (hasCommitted || isOrdered) ? Anomaly.G0 : Anomaly.G1C;
    }
    String suffix = order == Order.SESSION ? "_PROCESS" : "_REALTIME";
    return isOrdered ? Anomaly.valueOf(plain.name() + suffix) : plain;
  }
}
