package io.mq.ctl.os.point;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The points that the nodes of one cluster reach, and the traps at them. Thread-safe. */
public final class Points {

  /** Of each kind, so that the lines of a log cannot crowd out the calls. */
  public static final int MAX_OF_KIND = 2_000;

  private static final int MAX_TRAPS = 64;

  /** Beyond so many, the counts of a node are no longer kept apart by its starts. */
  private static final int MAX_EARLIER = 10_000;

  /**
   * How often a node has reached a point, and when first and last, in milliseconds since the epoch.
   * A call gets a new count at each start of its node, and when that start is over.
   *
   * @param gapMillis the longest time between two of those occurrences
   * @param isStarting whether the node had sent nothing since its start, so that no other node and
   *     no client can have led it here. Known only where messages are seen
   */
  public record Count(
      String node,
      Point point,
      long count,
      long firstMillis,
      long lastMillis,
      long gapMillis,
      boolean isStarting) {}

  /**
   * What was counted.
   *
   * @param isComplete false if there were more than {@link #MAX_OF_KIND} points of some kind
   */
  public record Report(List<Count> counts, boolean isComplete) {}

  private record Key(String node, String name) {}

  private final Map<Key, Count> counts = new LinkedHashMap<>();
  private final Map<Point.Kind, Integer> sizes = new EnumMap<>(Point.Kind.class);
  private final List<Trap> traps = new CopyOnWriteArrayList<>();
  private final List<Count> earlier = new ArrayList<>();
  private final Set<String> starting = new HashSet<>();
  private final FileKinds kinds = new FileKinds();
  private final RouteLimit routes = new RouteLimit();
  private boolean seesMessages;
  private volatile boolean isCounting;
  private boolean isComplete = true;
  private long lastId;

  /** Forgets all counts, and counts from now on. */
  public synchronized void count() {
    counts.clear();
    earlier.clear();
    starting.clear();
    sizes.clear();
    routes.clear();
    isComplete = true;
    isCounting = true;
  }

  public synchronized Report report() {
    return new Report(
        Stream.concat(earlier.stream(), counts.values().stream()).map(this::corrected).toList(),
        isComplete);
  }

  private Count corrected(Count old) {
    Point point = old.point();
    String name = point.kind() == Point.Kind.FILE ? kinds.corrected(point.name()) : point.name();
    return new Count(
        old.node(),
        point.renamed(name),
        old.count(),
        old.firstMillis(),
        old.lastMillis(),
        old.gapMillis(),
        old.isStarting());
  }

  /** Returns the kinds of files, which the nodes learn together. */
  public FileKinds kinds() {
    return kinds;
  }

  /** Notes that the messages of the nodes will be offered. */
  public synchronized void expectMessages() {
    seesMessages = true;
  }

  /** Takes a start of a node's program. */
  public synchronized void started(String node) {
    if (countAnew(node) && seesMessages) {
      starting.add(node);
    }
  }

  private boolean countAnew(String node) {
    if (earlier.size() >= MAX_EARLIER) {
      return false;
    }
    for (Iterator<Count> all = counts.values().iterator(); all.hasNext(); ) {
      Count each = all.next();
      if (each.node().equals(node) && each.point().kind() == Point.Kind.FILE) {
        earlier.add(each);
        all.remove();
        sizes.merge(Point.Kind.FILE, -1, Integer::sum);
      }
    }
    return true;
  }

  /** Returns false if points of a kind need not be named now, which is the usual case. */
  public boolean wants(Point.Kind kind) {
    return isCounting
        || (!traps.isEmpty()
            && traps.stream()
                .anyMatch(each ->
                    each.kind() == kind
                        || (kind == Point.Kind.MESSAGE && each.threads() == Trap.Threads.STOP)));
  }

  /** Takes a point, and returns the trap that holds the node there from now on, if one does. */
  public Optional<Trap> reach(String node, Point point) {
    if (isCounting) {
      add(node, point);
    }
    for (Trap trap : traps) {
      if (trap.springsAt(node, point)) {
        return Optional.of(trap);
      }
    }
    return Optional.empty();
  }

  private synchronized void add(String node, Point reached) {
    Point point = reached.kind() == Point.Kind.MESSAGE ? routes.limited(reached) : reached;
    if (point.kind() == Point.Kind.MESSAGE && starting.remove(node)) {
      var _ = countAnew(node);
    }
    Key key = new Key(node, point.name());
    Count old = counts.get(key);
    long now = System.currentTimeMillis();
    if (old != null) {
      counts.put(
          key,
          new Count(
              node,
              old.point().merge(point),
              old.count() + 1,
              old.firstMillis(),
              now,
              Math.max(old.gapMillis(), now - old.lastMillis()),
              old.isStarting()));
    } else if (sizes.getOrDefault(point.kind(), 0) < MAX_OF_KIND) {
      sizes.merge(point.kind(), 1, Integer::sum);
      counts.put(key, new Count(node, point, 1, now, now, 0, starting.contains(node)));
    } else {
      isComplete = false;
    }
  }

  /** Returns the trap that holds a node, and does not let its other threads run freely. */
  public Optional<Trap> restraining(String node) {
    for (Trap trap : traps) {
      if (trap.holds(node) && trap.threads() != Trap.Threads.RUN) {
        return Optional.of(trap);
      }
    }
    return Optional.empty();
  }

  /**
   * Sets a trap.
   *
   * @throws IllegalArgumentException if its pattern is invalid, or there are too many
   */
  public synchronized Trap arm(Trap.Spec spec) {
    if (traps.size() >= MAX_TRAPS) {
      throw new IllegalArgumentException("at most " + MAX_TRAPS + " faults can wait for points");
    }
    Trap trap = new Trap(++lastId, spec);
    traps.add(trap);
    var _ = trap.released().thenRun(() -> traps.remove(trap));
    return trap;
  }

  /** Returns a trap, unless it is over. */
  public Optional<Trap> find(long id) {
    return traps.stream().filter(trap -> trap.state().id() == id).findFirst();
  }

  /** Releases the traps whose leases have ended by a time of {@link System#nanoTime}. */
  public void expire(long nowNanos) {
    traps.stream()
        .filter(trap -> trap.hasExpired(nowNanos))
        .forEach(trap -> trap.release(Trap.Release.PASS));
  }
}
