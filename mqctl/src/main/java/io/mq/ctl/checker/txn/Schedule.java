package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * An order of <i>events</i> that respects all edges: the dependencies of a {@link Graph}, and those
 * that a search adds and removes. Under snapshot isolation, each transaction has two events, its
 * snapshot and its commit. Under serializability, these are one.
 *
 * <p>An edge that points backward moves either its source with its ancestors or its target with its
 * descendants, whichever are fewer, so that the work depends on the place and not on the history.
 */
final class Schedule {

  /**
   * What it takes to add an edge.
   *
   * @param cycle the edges of the path that forbids it; empty if it can be added
   * @param moved the events that must move, if it can
   */
  record Attempt(int from, int to, List<Integer> cycle, List<Integer> moved, boolean movesForward) {

    boolean isPossible() {
      return cycle.isEmpty();
    }
  }

  private static final int FIRST_LIMIT = 32;
  private static final int EVENT_BYTES = 24;
  private static final int EDGE_BYTES = 20;

  /** The edges that leave each event, or those that enter it, as linked lists. */
  private final class Lists {
    final int[] firsts = Ints.none(eventCount);
    final Ints nexts = new Ints();

    /** By edge, the event at its other end. */
    final Ints ends = new Ints();

    int add(int event, int end) {
      nexts.add(firsts[event]);
      firsts[event] = ends.add(end);
      return firsts[event];
    }

    void remove(int event, int edge) {
      if (firsts[event] == edge) {
        firsts[event] = nexts.get(edge);
        return;
      }
      int before = firsts[event];
      for (; nexts.get(before) != edge; before = nexts.get(before)) {
        steps++;
      }
      nexts.set(before, nexts.get(edge));
    }
  }

  private final int shift;
  private final int eventCount;
  private final Lists leaving;
  private final Lists entering;
  private final Sequence sequence;

  /** By event, the edge by which the current search reached it, or NONE. */
  private final int[] arrivals;

  private final Ints reached = new Ints();
  private long steps;

  /** Takes a graph that has no cycle that the level forbids. */
  Schedule(Transactions history, Graph graph, Level level) {
    this.shift = level.isolation() == Level.SNAPSHOT_ISOLATION ? 1 : 0;
    this.eventCount = graph.nodeCount() << shift;
    this.leaving = new Lists();
    this.entering = new Lists();
    this.arrivals = Ints.none(eventCount);
    for (int node = 0; node < graph.nodeCount(); node++) {
      if (shift == 1 && !graph.isJunction(node)) {
        link(snapshot(node), commit(node));
      }
      for (int edge = graph.firstEdge(node); edge < graph.endEdge(node); edge++) {
        Dependency kind = graph.kind(edge);
        int target = graph.target(edge);
        boolean isMoment = graph.isJunction(node) && !graph.isOfKey(node);
        if (kind.holdsIn(level.order()) && (!isMoment || level.needsRealTime())) {
          // An anti-dependency only says that the snapshot was taken before the other's commit.
          boolean toCommit = kind.isAnti() || graph.isOfKey(node) || graph.isJunction(target);
          link(
              kind.isAnti() ? snapshot(node) : commit(node),
              toCommit ? commit(target) : snapshot(target));
        }
      }
    }
    this.sequence = new Sequence(byTime(history));
  }

  /** Returns how much more memory a schedule takes than the search for cycles, which has ended. */
  static long extraBytes(Graph graph, Level level) {
    long events = (level.isolation() == Level.SNAPSHOT_ISOLATION ? 2L : 1L) * graph.nodeCount();
    return EVENT_BYTES * events + (long) EDGE_BYTES * graph.edgeCount();
  }

  /** Returns the events in the order of the answers, each preceded by all that it depends on. */
  private int[] byTime(Transactions history) {
    Ints order = new Ints();
    BitSet seen = new BitSet();
    Ints path = new Ints();
    int[] edges = entering.firsts.clone();
    IntConsumer visit =
        event -> {
          if (!seen.get(event)) {
            seen.set(event);
            path.add(event);
          }
        };
    IntStream commits =
        IntStream.range(0, history.size())
            .boxed()
            .sorted(Comparator.comparingLong(history::returnIndex))
            .mapToInt(this::commit);
    IntStream.concat(commits, IntStream.range(0, eventCount))
        .forEachOrdered(root -> {
          for (visit.accept(root); path.size() > 0; ) {
            int edge = edges[path.last()];
            if (edge == NONE) {
              order.add(path.removeLast());
            } else {
              edges[path.last()] = entering.nexts.get(edge);
              visit.accept(entering.ends.get(edge));
            }
          }
        });
    return order.toArray();
  }

  int snapshot(int transaction) {
    return transaction << shift;
  }

  int commit(int transaction) {
    return transaction << shift | shift;
  }

  /** Returns the node of the graph that an event belongs to. */
  int node(int event) {
    return event >> shift;
  }

  /** Returns the node of the graph at which an edge begins. */
  int source(int edge) {
    return node(entering.ends.get(edge));
  }

  /** Returns the node of the graph at which an edge ends. */
  int target(int edge) {
    return node(leaving.ends.get(edge));
  }

  boolean isBefore(int event, int other) {
    return sequence.compare(event, other) < 0;
  }

  /** Returns true if the order respects every edge, which is this class's invariant. */
  boolean respectsEdges() {
    return IntStream.range(0, eventCount)
        .allMatch(event ->
            IntStream.iterate(leaving.firsts[event], e -> e != NONE, leaving.nexts::get)
                .allMatch(edge -> isBefore(event, leaving.ends.get(edge))));
  }

  void forEachEvent(IntConsumer action) {
    for (int event = sequence.first(); event != NONE; event = sequence.after(event)) {
      action.accept(event);
    }
    steps += eventCount;
  }

  /** Returns the work so far. */
  long steps() {
    return steps;
  }

  /** Finds out whether one event can come before another, and changes nothing. */
  Attempt attempt(int from, int to) {
    if (isBefore(from, to)) {
      return new Attempt(from, to, List.of(), List.of(), false);
    }
    for (long limit = FIRST_LIMIT; ; limit *= 2) {
      for (boolean isForward : new boolean[] {false, true}) {
        int start = isForward ? to : from;
        int goal = isForward ? from : to;
        boolean isDone = explore(isForward ? leaving : entering, start, goal, limit);
        List<Integer> cycle = new ArrayList<>();
        for (int at = goal; arrivals[goal] != NONE && at != start; ) {
          cycle.add(arrivals[at]);
          at = (isForward ? entering : leaving).ends.get(arrivals[at]);
        }
        int[] events = reached.toArray();
        for (int event : events) {
          arrivals[event] = NONE;
        }
        if (isDone) {
          return new Attempt(from, to, cycle, IntStream.of(events).boxed().toList(), isForward);
        }
      }
    }
  }

  /** Visits what start reaches on its side of the goal; returns false if the limit stopped that. */
  private boolean explore(Lists lists, int start, int goal, long limit) {
    int side = sequence.compare(start, goal);
    long end = steps + limit;
    reached.clear();
    reached.add(start);
    for (int head = 0; head < reached.size(); head++) {
      for (int edge = lists.firsts[reached.get(head)]; edge != NONE; edge = lists.nexts.get(edge)) {
        int event = lists.ends.get(edge);
        if (++steps > end) {
          return false;
        }
        if (arrivals[event] == NONE && (event == goal || sequence.compare(event, goal) == side)) {
          arrivals[event] = edge;
          reached.add(event);
          if (event == goal) {
            return true;
          }
        }
      }
    }
    return true;
  }

  /**
   * Adds the edge of a possible attempt, since which nothing has changed, and returns its number.
   */
  int add(Attempt attempt) {
    List<Integer> moved = attempt.moved().stream().sorted(sequence::compare).toList();
    if (attempt.movesForward()) {
      moved.reversed().forEach(event -> sequence.moveAfter(event, attempt.from()));
    } else {
      moved.forEach(event -> sequence.moveBefore(event, attempt.to()));
    }
    return link(attempt.from(), attempt.to());
  }

  private int link(int from, int to) {
    entering.add(to, from);
    return leaving.add(from, to);
  }

  /** Removes an edge. The order stays as it is. */
  void remove(int edge) {
    leaving.remove(entering.ends.get(edge), edge);
    entering.remove(leaving.ends.get(edge), edge);
  }
}
