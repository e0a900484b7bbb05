package io.mq.ctl.chaos.txn;

import static io.mq.ctl.chaos.txn.Ints.NONE;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Transactions of which each must come before the next, and the last before the first. */
final class Cycle {

  /** An edge with the steps that prove it, which are NONE for real time. */
  record Edge(Dependency kind, int from, int to, int fromStep, int toStep) {}

  private final Transactions history;
  private final int[] members;
  private final Edge[] edges;

  /** By transaction, its place among the members, or NONE. */
  private final int[] places;

  /** By member and junction of a key, the read that leads into it. */
  private final Map<List<Integer>, Integer> intoJunctions = new HashMap<>();

  /** Derives the edges again, because the graph does not store what proves them. */
  Cycle(Inference inference, int[] members) {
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
    if (places[to] == NONE) {
      return;
    }
    int place = Math.floorMod(places[to] - 1, members.length);
    if (kind == Dependency.ONWARD) {
      Integer read = intoJunctions.get(List.of(members[place], from));
      if (read != null) {
        consider(Dependency.READ_WRITE, members[place], to, read, toStep);
      }
    } else if (from == members[place]
        && (edges[place] == null || kind.compareTo(edges[place].kind()) < 0)) {
      edges[place] = new Edge(kind, from, to, fromStep, toStep);
    }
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
    boolean isRealTime = false;
    boolean isOfWrites = true;
    for (int i = 0; i < edges.length; i++) {
      Dependency kind = edges[i].kind();
      anti += kind.isAnti() ? 1 : 0;
      isAdjacent |= kind.isAnti() && edges[(i + 1) % edges.length].kind().isAnti();
      isRealTime |= kind.needsRealTime();
      isOfWrites &= kind == Dependency.WRITE_WRITE || kind == Dependency.REAL_TIME;
    }
    if (isAdjacent) {
      return isRealTime ? Anomaly.G2_ITEM_REALTIME : Anomaly.G2_ITEM;
    } else if (anti > 1) {
      return isRealTime ? Anomaly.G_NONADJACENT_REALTIME : Anomaly.G_NONADJACENT;
    } else if (anti == 1) {
      return isRealTime ? Anomaly.G_SINGLE_REALTIME : Anomaly.G_SINGLE;
    } else if (isRealTime) {
      return isOfWrites ? Anomaly.G0_REALTIME : Anomaly.G1C_REALTIME;
    }
    return isOfWrites && hasCommitted ? Anomaly.G0 : Anomaly.G1C;
  }
}
