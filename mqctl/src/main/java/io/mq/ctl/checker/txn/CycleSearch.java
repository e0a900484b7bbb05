package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Level.Order;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds a shortest cycle of one family.
 *
 * <p>Whether there is one follows from the strongly connected components, in linear time and
 * without a limit. Only the search for a shorter cycle than the first has a budget, which is in
 * proportion to the graph.
 *
 * <p>The search runs on <i>vertices</i>. These are the nodes of the graph, except for {@link
 * Family#NO_ADJACENT_ANTI}: there each node has a second, odd vertex, which means that it was
 * reached by an anti-dependency and must not be left by one.
 */
final class CycleSearch {

  /** Kinds of cycles. Each family contains the following ones. */
  enum Family {
    /** Forbidden by serializability and repeatable read. */
    ALL,
    /** Forbidden by snapshot isolation (Cerone and Gotsman 2016). */
    NO_ADJACENT_ANTI,
    /** Forbidden by read committed. */
    WITHOUT_ANTI,
    /** Forbidden by read uncommitted. */
    COMMITTED_WRITES
  }

  private static final int STEPS_PER_EDGE = 8;
  private static final int MIN_STEPS = 20_000_000;

  /** The component of the vertices that are on no cycle. */
  private static final int ALONE = -1;

  private final Graph graph;
  private final Family family;
  private final Order order;
  private final BitSet candidates;
  private final int shift;

  /** By vertex: 0 before its visit, then its height on the stack, then its negative component. */
  private final int[] components;

  private final BitSet onCycles = new BitSet();
  private long steps;

  /**
   * Finds the components.
   *
   * @param order adds the edges of sessions or of real time
   * @param candidates the nodes that can be on a cycle
   */
  CycleSearch(Graph graph, Family family, Order order, BitSet candidates) {
    this.order = order;
    this.graph = graph;
    this.family = family;
    this.candidates = candidates;
    this.shift = family == Family.NO_ADJACENT_ANTI ? 1 : 0;
    this.components = new int[graph.nodeCount() << shift];
    new Components().find();
  }

  /** Returns the nodes that are on a cycle. */
  BitSet onCycles() {
    return onCycles;
  }

  /** Returns the vertex that an edge leads to, or NONE if the family does not allow it. */
  private int follow(int vertex, int edge) {
    Dependency kind = graph.kind(edge);
    int target = graph.target(edge);
    boolean afterAnti = (vertex & shift) == 1;
    boolean isAllowed =
        switch (family) {
          case ALL -> true;
          case NO_ADJACENT_ANTI -> !(afterAnti && kind.isAnti());
          case WITHOUT_ANTI -> !kind.isAnti();
          case COMMITTED_WRITES -> kind == Dependency.WRITE_WRITE && graph.hasCommitted(target);
        };
    if (!isAllowed || !kind.holdsIn(order) || !candidates.get(target)) {
      return NONE;
    }
    boolean isAnti = kind == Dependency.ONWARD ? afterAnti : kind.isAnti();
    return target << shift | (isAnti ? shift : 0);
  }

  /** The path-based algorithm of Gabow (2000), without recursion. */
  private final class Components {

    private final Ints open = new Ints();
    private final Ints boundaries = new Ints();
    private final Ints path = new Ints();
    private final Ints nextEdges = new Ints();
    private int lastComponent = ALONE;

    void find() {
      for (int node = candidates.nextSetBit(0); node >= 0; node = candidates.nextSetBit(node + 1)) {
        // Each cycle has an even vertex.
        if (components[node << shift] == 0) {
          enter(node << shift);
        }
        while (path.size() > 0) {
          advance();
        }
      }
    }

    private void enter(int vertex) {
      components[vertex] = open.add(vertex) + 1;
      boundaries.add(components[vertex]);
      path.add(vertex);
      nextEdges.add(graph.firstEdge(vertex >> shift));
    }

    private void advance() {
      int vertex = path.last();
      for (int edge = nextEdges.removeLast(); edge < graph.endEdge(vertex >> shift); edge++) {
        int next = follow(vertex, edge);
        if (next != NONE && components[next] == 0) {
          nextEdges.add(edge + 1);
          enter(next);
          return;
        }
        while (next != NONE && components[next] > 0 && boundaries.last() > components[next]) {
          boundaries.removeLast();
        }
      }
      path.removeLast();
      if (boundaries.last() == components[vertex]) {
        close(boundaries.removeLast());
      }
    }

    private void close(int height) {
      int component = open.size() == height ? ALONE : --lastComponent;
      while (open.size() >= height) {
        int member = open.removeLast();
        components[member] = component;
        if (component != ALONE) {
          onCycles.set(member >> shift);
        }
      }
    }
  }

  /** Returns the transactions of a cycle, in order; a shortest one unless the budget ran out. */
  Optional<int[]> shortest() {
    if (onCycles.isEmpty()) {
      return Optional.empty();
    }
    Breadth search = new Breadth();
    long budget = MIN_STEPS + (long) STEPS_PER_EDGE * graph.edgeCount();
    int[] starts =
        IntStream.iterate(0, vertex -> !graph.isJunction(vertex >> shift), vertex -> vertex + 1)
            .filter(vertex -> components[vertex] < ALONE)
            .toArray();
    int[] best = search.from(starts[0], Integer.MAX_VALUE, Integer.MAX_VALUE).orElseThrow();
    // Short cycles are sought everywhere before long ones anywhere. None is as short as "excluded".
    for (int excluded = 1; excluded < best.length - 1 && steps < budget; excluded *= 3) {
      for (int i = 0; i < starts.length && excluded < best.length - 1 && steps < budget; i++) {
        // Each cycle is found from its newest transaction. Most edges lead to newer ones, so
        // leaving those out keeps the search near its start.
        int maxLength = Math.min(3 * excluded, best.length - 1);
        best = search.from(starts[i], starts[i] >> shift, maxLength).orElse(best);
      }
    }
    return Optional.of(transactions(best));
  }

  /** A breadth-first search, in which passing through a junction adds nothing to the length. */
  private final class Breadth {

    private final int[] visits = new int[components.length];
    private final int[] parents = new int[components.length];
    private final Ints queue = new Ints();
    private final Ints junctions = new Ints();
    private int visit;

    /** Returns the vertices of a shortest cycle through {@code start}, without the junctions. */
    Optional<int[]> from(int start, int newest, int maxLength) {
      visit++;
      queue.clear();
      queue.add(start);
      int head = 0;
      for (int length = 1; length <= maxLength && head < queue.size(); length++) {
        for (int end = queue.size(); head < end; head++) {
          if (expand(queue.get(head), start, newest)) {
            int[] cycle = new int[length];
            cycle[length - 1] = queue.get(head);
            for (int i = length - 1; i > 0; i--) {
              cycle[i - 1] = parents[cycle[i]];
            }
            return Optional.of(cycle);
          }
        }
      }
      return Optional.empty();
    }

    /** Queues the successors of a vertex, and returns true if the start is among them. */
    private boolean expand(int parent, int start, int newest) {
      junctions.clear();
      junctions.add(parent);
      while (junctions.size() > 0) {
        int vertex = junctions.removeLast();
        int node = vertex >> shift;
        for (int edge = graph.firstEdge(node); edge < graph.endEdge(node); edge++) {
          steps++;
          int next = follow(vertex, edge);
          if (next == start) {
            return true;
          }
          if (next != NONE
              && components[next] == components[start]
              && visits[next] != visit
              && !graph.isAfter(next >> shift, newest)) {
            visits[next] = visit;
            parents[next] = parent;
            (graph.isJunction(next >> shift) ? junctions : queue).add(next);
          }
        }
      }
      return false;
    }
  }

  /**
   * Returns the transactions of a cycle of vertices, each once. If a cycle has both vertices of a
   * transaction, the part from the odd one to the even one is a cycle of the family, too: it
   * neither begins nor ends with an anti-dependency.
   */
  private int[] transactions(int[] cycle) {
    Map<Integer, Integer> places = new HashMap<>();
    for (int i = 0; shift == 1 && i < cycle.length; i++) {
      Integer other = places.put(cycle[i] >> 1, i);
      if (other != null) {
        int even = (cycle[i] & 1) == 0 ? i : other;
        int odd = i + other - even;
        int[] part = new int[Math.floorMod(even - odd, cycle.length)];
        for (int j = 0; j < part.length; j++) {
          part[j] = cycle[(odd + 1 + j) % cycle.length];
        }
        return transactions(part);
      }
    }
    int oldest = 0;
    for (int i = 0; i < cycle.length; i++) {
      oldest = cycle[i] < cycle[oldest] ? i : oldest;
    }
    int[] transactions = new int[cycle.length];
    for (int i = 0; i < cycle.length; i++) {
      transactions[i] = cycle[(oldest + i) % cycle.length] >> shift;
    }
    return transactions;
  }
}
