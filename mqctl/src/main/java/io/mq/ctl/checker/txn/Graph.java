package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Dependency.Sink;
import io.mq.shared.history.Operation.Outcome;
import java.util.HashMap;
import java.util.Map;

/**
 * The dependencies between transactions, as compressed rows.
 *
 * <p>Where each of many transactions precedes each of many others, the edges pass through a
 * <i>junction</i>, so that their number is the sum and not the product. With n transactions, nodes
 * 0 to n-1 are these. Node n+i is the moment at which transaction i was called, and leads to it and
 * to the next moment. Node 2n+k leads to the writes that follow the open state of key k.
 */
final class Graph {

  private static final Dependency[] KINDS = Dependency.values();

  private final Transactions history;

  /** The edges of node i are those from starts[i] up to starts[i+1]. */
  private final int[] starts;

  private final int[] targets;
  private final byte[] kinds;

  /** Derives the edges twice, to count and to store them, which needs no list in between. */
  @SuppressWarnings("EnumOrdinal") // A byte for each edge, which never leaves this object.
  Graph(Inference inference, boolean withRealTime, boolean withSessions) {
    this.history = inference.history;
    int[] ends = new int[junctionOfKey(history, history.states.keyCount()) + 1];
    derive(inference, withRealTime, withSessions, (_, from, _, _, _) -> ends[from]++);
    for (int node = 1; node < ends.length; node++) {
      ends[node] += ends[node - 1];
    }
    int[] to = new int[ends[ends.length - 1]];
    byte[] ordinals = new byte[to.length];
    derive(
        inference,
        withRealTime,
        withSessions,
        (kind, from, target, _, _) -> {
          int edge = --ends[from];
          to[edge] = target;
          ordinals[edge] = (byte) kind.ordinal();
        });
    this.starts = ends;
    this.targets = to;
    this.kinds = ordinals;
  }

  private static void derive(
      Inference inference, boolean withRealTime, boolean withSessions, Sink edges) {
    inference.derive(edges);
    Transactions history = inference.history;
    int count = history.size();
    // A transaction of unknown outcome may take effect after the next one of its process.
    Map<String, Integer> lastCommitted = new HashMap<>();
    for (int each = 0; withSessions && each < count; each++) {
      Integer before = lastCommitted.get(history.process(each));
      if (before != null && history.returnIndex(before) < history.callIndex(each)) {
        edges.accept(Dependency.PROCESS, before, each, NONE, NONE);
      }
      if (history.outcome(each) == Outcome.OK) {
        lastCommitted.put(history.process(each), each);
      }
    }
    for (int each = 0; withRealTime && each < count; each++) {
      edges.accept(Dependency.ONWARD, count + each, each, NONE, NONE);
      if (each + 1 < count) {
        edges.accept(Dependency.ONWARD, count + each, count + each + 1, NONE, NONE);
      }
      int after = history.outcome(each) == Outcome.OK ? firstCalledAfter(history, each) : count;
      if (after < count) {
        edges.accept(Dependency.REAL_TIME, each, count + after, NONE, NONE);
      }
    }
  }

  /** Returns the first transaction that was called after this one ended, or the number of all. */
  static int firstCalledAfter(Transactions history, int transaction) {
    long end = history.returnIndex(transaction);
    int low = transaction + 1;
    // Each call has an index of its own, which limits how many fit in between.
    long most = end - history.callIndex(transaction);
    int high = most > 0 && most < history.size() - low ? low + (int) most : history.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (history.callIndex(middle) > end) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  static int junctionOfKey(Transactions history, int key) {
    return 2 * history.size() + key;
  }

  boolean isJunction(int node) {
    return node >= history.size();
  }

  boolean isOfKey(int node) {
    return node >= junctionOfKey(history, 0);
  }

  /** Returns true if a node is, or only leads to, transactions that were called after this one. */
  boolean isAfter(int node, int transaction) {
    return node < 2 * history.size() && node % history.size() > transaction;
  }

  boolean hasCommitted(int node) {
    return !isJunction(node) && history.outcome(node) == Outcome.OK;
  }

  int nodeCount() {
    return starts.length - 1;
  }

  int edgeCount() {
    return targets.length;
  }

  int firstEdge(int node) {
    return starts[node];
  }

  int endEdge(int node) {
    return starts[node + 1];
  }

  int target(int edge) {
    return targets[edge];
  }

  Dependency kind(int edge) {
    return KINDS[kinds[edge]];
  }
}
