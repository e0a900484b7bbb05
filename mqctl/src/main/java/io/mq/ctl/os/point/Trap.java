package io.mq.ctl.os.point;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits for a point, and then holds the node there until it is released. It springs once. If mqctl
 * stops asking about it, it lets go by itself, as faults do when their leases end. Thread-safe.
 */
public final class Trap {

  /** Generous, because a trap that lets go too early costs the trial. */
  static final long LEASE_MILLIS = 15_000;

  /** Which occurrences of a point the planned fault can act on. */
  public enum Fit {
    ANY,
    SYNC,
    GROWTH;

    public boolean includes(Point point) {
      return this == ANY || (this == SYNC ? point.syncs() : point.grows());
    }
  }

  /** What the other threads of a node do while one of them is held at a call. */
  public enum Threads {
    /** They may answer clients, but their calls on the data folder are held too. */
    ANSWER,
    RUN,
    /** All their calls on files are held, and in a sandbox their packets. */
    STOP;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What becomes of the held call or packet. */
  public enum Release {
    PASS,
    /** The sync fails with {@code EIO}, and its bytes are gone. */
    FAIL_SYNC,
    /** The same, but its bytes stay readable. */
    FAIL_SYNC_KEEPING_BYTES,
    /** The call fails with {@code ENOSPC}. */
    REFUSE_SPACE,
    /** The connection of the packet is reset. */
    RESET,
    /** The node has been killed, so nothing that it has sent since the point may arrive. */
    DISCARD
  }

  /**
   * What a trap waits for.
   *
   * @param nodes the first of them that reaches the point is held
   * @param times it springs when the point comes for that time
   * @param unsyncedBytes an occurrence counts only if the node has at least so much unsynced
   * @param threads empty for the default
   */
  public record Spec(
      List<String> nodes,
      String pattern,
      int times,
      int unsyncedBytes,
      Fit fit,
      Optional<Threads> threads) {}

  /** The node that is held, and the full name of its point. */
  public record Strike(String node, String point) {}

  /** A trap as mqctl sees it. It is over once it has been released, also by its lease. */
  public record State(long id, Optional<Strike> strike, boolean isOver) {}

  private final long id;
  private final Spec spec;
  private final PointPattern pattern;
  private final CompletableFuture<Release> release = new CompletableFuture<>();
  private int matches;
  private boolean isArmed = true;
  private volatile Optional<Strike> strike = Optional.empty();
  private volatile long renewedNanos = System.nanoTime();

  Trap(long id, Spec spec) {
    this.id = id;
    this.spec = spec;
    this.pattern = new PointPattern(spec.pattern());
  }

  Point.Kind kind() {
    return pattern.kind();
  }

  synchronized boolean springsAt(String node, Point point) {
    if (!isArmed
        || !spec.nodes().contains(node)
        || !spec.fit().includes(point)
        || point.unsyncedBytes() < spec.unsyncedBytes()
        || !pattern.matches(point.name())
        || ++matches < spec.times()) {
      return false;
    }
    isArmed = false;
    strike = Optional.of(new Strike(node, point.name()));
    notifyAll();
    return true;
  }

  /** The sender of a packet runs on, so by default its calls are held like its later packets. */
  public Threads threads() {
    return spec.threads().orElse(kind() == Point.Kind.MESSAGE ? Threads.STOP : Threads.RUN);
  }

  boolean holds(String node) {
    return !release.isDone() && strike.filter(each -> each.node().equals(node)).isPresent();
  }

  /** Completes when the node may go on. */
  public CompletableFuture<Release> released() {
    return release;
  }

  /** Renews the lease, and waits up to some time for the trap to spring. */
  public synchronized State await(long millis) throws InterruptedException {
    renewedNanos = System.nanoTime();
    if (isArmed && millis > 0) {
      TimeUnit.MILLISECONDS.timedWait(this, millis);
    }
    return state();
  }

  /** Keeps it from springing. If it has sprung already, it still holds its node. */
  public synchronized State disarm() {
    isArmed = false;
    notifyAll();
    return state();
  }

  /** Lets the node go on, and returns the state from before that. */
  public State release(Release how) {
    State before = disarm();
    return new State(id, before.strike(), !release.complete(how));
  }

  boolean hasExpired(long nowNanos) {
    return nowNanos - renewedNanos > TimeUnit.MILLISECONDS.toNanos(LEASE_MILLIS);
  }

  public State state() {
    return new State(id, strike, release.isDone());
  }
}
