package io.mq.ctl.search.model;

import io.mq.ctl.os.point.Point;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A point that the search has seen, and the way to it. Nodes of one program share it.
 *
 * @param service the group of services that shows it; empty for the nodes of a cluster file
 * @param nodes the ids of those that have shown it
 * @param prefix the faults after which it first came; empty if it comes without any
 * @param selector {@code same} or {@code others}, as seen from the prefix
 * @param waitMillis how long to wait for it
 * @param occasion what its node is doing. One name is a point of its own on each occasion
 */
public record KnownPoint(
    String service,
    Point point,
    List<String> nodes,
    long count,
    Origin origin,
    List<Move> prefix,
    String selector,
    long waitMillis,
    Occasion occasion) {

  /** Each so many unsynced bytes make a point seem rarer, because more is at stake there. */
  private static final double BYTES_AT_STAKE = 64 << 10;

  private static final long MUCH_BYTES = 256 << 10;

  private static final Pattern RECEIVER = Pattern.compile(" to n[0-9]+(?=$| [|] )");

  /** What brings a point about. */
  public enum Origin {
    WORK,
    /** It has come once, early in the life of a cluster. A fault waits for it only on a new one. */
    NEW_CLUSTER,
    RECOVERY,
    LONG_OUTAGE,
    FAULT_AT_POINT,
    /** A third fault would be needed, so it is not tried. */
    TWO_FAULTS,
    /** It has come only before a fault can strike, such as a greeting. Nothing waits for it. */
    FIRST_USE
  }

  /** What a node is doing when it reaches a point. */
  public enum Occasion {
    WORK,
    /** It does not serve yet, after it was stopped gracefully. */
    STARTING,
    /** The same after a crash. */
    RECOVERING,
    /** It is back among replicas that have gone on without it. */
    CATCHING_UP;

    public boolean isOfStart() {
      return this == STARTING || this == RECOVERING;
    }
  }

  /**
   * Returns the name of a point, or a pattern of them, as a search has it. The nodes of a cluster
   * file may run one program, so it does not matter which of them receives.
   */
  public static String general(String point) {
    return RECEIVER.matcher(point).replaceAll(" to n*");
  }

  /** A recovery does what a start does and more, so those two share their points. */
  public PointId key() {
    PointId.Stage stage =
        switch (occasion) {
          case WORK -> PointId.Stage.WORK;
          case STARTING, RECOVERING -> point.isOfStart() ? PointId.Stage.WORK : PointId.Stage.START;
          case CATCHING_UP -> PointId.Stage.CATCHING_UP;
        };
    return new PointId(service, point.name(), stage);
  }

  /** Returns true if a fault cannot wait for a later occurrence. */
  public boolean comesOnce() {
    return point.isOfStart() || occasion.isOfStart() || origin == Origin.NEW_CLUSTER;
  }

  public boolean hasWay() {
    return origin != Origin.TWO_FAULTS && origin != Origin.FIRST_USE;
  }

  /** Returns true if so much is unsynced here that it matters how the node got there. */
  boolean risksMuch() {
    return point.unsyncedBytes() > MUCH_BYTES;
  }

  /**
   * Returns how much must be unsynced for a fault to strike here. A node that catches up reaches
   * its points first with nothing at stake. The amount is well below the peak, which differs from
   * run to run, and a power of two, so that similar points can be waited for together.
   */
  public int stakeBytes() {
    return occasion == Occasion.CATCHING_UP && risksMuch()
        ? Integer.highestOneBit((int) Math.min(point.unsyncedBytes() / 3, Integer.MAX_VALUE))
        : 0;
  }

  public boolean isOfFile() {
    return point.kind() == Point.Kind.FILE;
  }

  public boolean isRequest() {
    return point.verb().equals("request");
  }

  /**
   * Returns the order of magnitude of its count; smaller differences are chance. A request counts
   * as rarer than the calls and replies that come with it.
   */
  public int frequency() {
    int magnitude = Math.getExponent(count / (1 + point.unsyncedBytes() / BYTES_AT_STAKE)) >> 1;
    return 2 * magnitude - (isRequest() ? 3 : 0);
  }

  /**
   * Returns this point in a system that has changed; empty if its nodes are gone. A new service can
   * shift the ids of all others, so the point of a service finds its nodes by that name.
   */
  public Optional<KnownPoint> in(Layout changed) {
    List<String> now =
        changed.targets().stream()
            .filter(
                it -> service.isEmpty() ? nodes.contains(it.node()) : it.group().equals(service))
            .map(Service::node)
            .toList();
    return now.isEmpty() || (service.isEmpty() && !now.containsAll(nodes))
        ? Optional.empty()
        : Optional.of(
            new KnownPoint(
                service, point, now, count, origin, prefix, selector, waitMillis, occasion));
  }

  public KnownPoint waiting(long millis) {
    return new KnownPoint(service, point, nodes, count, origin, prefix, selector, millis, occasion);
  }

  public KnownPoint from(Origin other) {
    return new KnownPoint(
        service, point, nodes, count, other, prefix, selector, waitMillis, occasion);
  }

  /** Adds further occurrences. It keeps its way, and what was unsynced on that way. */
  public KnownPoint plus(KnownPoint other) {
    long unsynced = Math.min(1, other.point.unsyncedBytes());
    return new KnownPoint(
        service,
        point.merge(new Point("", other.point.syncs(), other.point.grows(), unsynced)),
        Stream.concat(nodes.stream(), other.nodes.stream()).distinct().sorted().toList(),
        count + other.count,
        origin,
        prefix,
        selector,
        // A later run without faults is longer, and so knows the distance better.
        other.origin == Origin.WORK && origin == Origin.WORK && other.waitMillis > 0
            ? other.waitMillis
            : waitMillis,
        occasion);
  }
}
