package io.mq.ctl.point;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The points that the nodes of one cluster reach, and the traps at them. Thread-safe. */
public final class Points {

  /** Of each kind, so that the lines of a log cannot crowd out the calls. */
  public static final int MAX_OF_KIND = 2_000;

  private static final int MAX_TRAPS = 64;

  /**
   * How often a node has reached a point, and when first and last, in milliseconds since the epoch.
   */
  public record Count(String node, Point point, long count, long firstMillis, long lastMillis) {}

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
  private volatile boolean isCounting;
  private boolean isComplete = true;
  private long lastId;

  /** Forgets all counts, and counts from now on. */
  public synchronized void count() {
    counts.clear();
    sizes.clear();
    isComplete = true;
    isCounting = true;
  }

  public synchronized Report report() {
    return new Report(List.copyOf(counts.values()), isComplete);
  }

  /** Returns false if points of a kind need not be named now, which is the usual case. */
  public boolean wants(Point.Kind kind) {
    return isCounting || (!traps.isEmpty() && traps.stream().anyMatch(each -> each.kind() == kind));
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

  private synchronized void add(String node, Point point) {
    Key key = new Key(node, point.name());
    Count old = counts.get(key);
    long now = System.currentTimeMillis();
    if (old != null) {
      counts.put(
          key, new Count(node, old.point().merge(point), old.count() + 1, old.firstMillis(), now));
    } else if (sizes.getOrDefault(point.kind(), 0) < MAX_OF_KIND) {
      sizes.merge(point.kind(), 1, Integer::sum);
      counts.put(key, new Count(node, point, 1, now, now));
    } else {
      isComplete = false;
    }
  }

  /**
   * Returns the trap that holds a packet of a node. The sender of a packet runs on, so its calls
   * and its later packets have to wait for that trap, too.
   */
  public Optional<Trap> holdingPacketOf(String node) {
    for (Trap trap : traps) {
      if (trap.holds(node) && trap.kind() == Point.Kind.MESSAGE) {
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
