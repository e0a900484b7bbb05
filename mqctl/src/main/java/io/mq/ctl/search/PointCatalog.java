package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.evidence.Cued.PointReached;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.point.Point;
import io.mq.ctl.point.Points;
import io.mq.ctl.search.KnownPoint.Origin;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The points that the runs of a search have reached. Bounded. Not thread-safe. */
final class PointCatalog {

  private static final long MIN_WAIT_MILLIS = 1_500;
  private static final long MAX_WAIT_MILLIS = 60_000;

  private final Grid grid;
  private final Pace pace;
  private final Map<String, KnownPoint> points = new LinkedHashMap<>();

  /** Lines of logs are not tried, but a new kind shows that a run has reached new code. */
  private final Set<String> logLines;

  private boolean isCutOff;

  /** The saved form. */
  public record Saved(List<KnownPoint> points, List<String> logLines, boolean isCutOff) {
    static final Saved EMPTY = new Saved(List.of(), List.of(), false);
  }

  PointCatalog(Saved saved, Grid grid, Pace pace) {
    this.grid = grid;
    this.pace = pace;
    saved.points().forEach(point -> points.put(point.key(), point));
    logLines = new LinkedHashSet<>(saved.logLines());
    isCutOff = saved.isCutOff();
  }

  Saved saved() {
    return new Saved(List.copyOf(points.values()), List.copyOf(logLines), isCutOff);
  }

  Collection<KnownPoint> all() {
    return Collections.unmodifiableCollection(points.values());
  }

  /** Takes a run without faults, and returns true if new points still came in its second half. */
  boolean addCalm(Reading run, long millis) {
    boolean isGrowing = false;
    for (PointReached each : reached(run)) {
      long waitMillis = calmWaitMillis(each, millis);
      // The first call on a file comes once for each start, so a restart has to bring it.
      boolean isNew =
          !each.point().name().endsWith(" after start")
              && add(each, Origin.WORK, List.of(), "", waitMillis);
      isGrowing |=
          isNew
              && each.point().kind() != Point.Kind.LOG
              && each.time() > run.loadEndNanos() - millis * 1_000_000 / 2;
    }
    return isGrowing;
  }

  /**
   * Returns twice the usual distance of a point. One that a built-in workload reached only as it
   * began, such as the greeting on a connection, will come as early on the next cluster or not at
   * all. It gets the shortest wait that is shared with other rare points.
   */
  private long calmWaitMillis(PointReached point, long runMillis) {
    long lastMillis = point.lastTime() / 1_000_000;
    return pace.usualMillis() == 0 && lastMillis < runMillis / 4
        ? Math.max(PointQueue.RARE_MILLIS, 2 * lastMillis)
        : 2 * runMillis / point.count() + 2 * pace.usualMillis();
  }

  /**
   * Takes a run of attempts. Each new point gets the moves of its attempt that had begun by then.
   *
   * @return the attempts that have brought new points
   */
  Set<Attempt> add(List<Attempt> attempts, Reading run) {
    Set<Attempt> fruitful = new HashSet<>();
    List<FaultBegun> begun = run.evidence().all(FaultBegun.class);
    for (PointReached each : reached(run)) {
      Optional<FaultBegun> cause =
          begun.reversed().stream().filter(fault -> fault.time() <= each.time()).findFirst();
      if (isAfterLongOutage(each, attempts, begun)) {
        cause = Optional.of(begun.getLast());
      }
      if (cause.isEmpty() || isOfShutdown(each, cause.get())) {
        KnownPoint seen = known(each, Origin.WORK, List.of(), "", 0);
        points.computeIfPresent(seen.key(), (_, old) -> old.plus(seen));
        continue;
      }
      int first = 0;
      Iterator<Attempt> rest = attempts.iterator();
      Attempt attempt = rest.next();
      while (first + attempt.moves().size() <= cause.get().index()) {
        first += attempt.moves().size();
        attempt = rest.next();
      }
      List<Move> prefix = List.copyOf(attempt.moves().subList(0, cause.get().index() - first + 1));
      long sinceMillis = (each.time() - cause.get().time()) / 1_000_000;
      if (sinceMillis < 0) {
        sinceMillis = (run.loadEndNanos() - cause.get().time()) / 2_000_000;
      }
      long waitMillis = 2 * Math.max(0, sinceMillis - prefix.getLast().forMillis());
      boolean isSame = anchor(prefix, first, begun).contains(each.node());
      if (add(each, attempt.brings(), prefix, isSame ? Cue.SAME : Cue.OTHERS, waitMillis)) {
        fruitful.add(attempt);
      }
    }
    return fruitful;
  }

  /**
   * Only the first occurrence of a point has a time. If a node that was away has much unsynced at
   * one of its usual points, that may well have been while it caught up.
   */
  private boolean isAfterLongOutage(
      PointReached reached, List<Attempt> attempts, List<FaultBegun> begun) {
    KnownPoint seen = known(reached, Origin.WORK, List.of(), "", 0);
    return attempts.size() == 1
        && attempts.getFirst().brings() == Origin.LONG_OUTAGE
        && anchor(attempts.getFirst().moves(), 0, begun).contains(reached.node())
        && seen.risksMuch();
  }

  /** No fault can wait for what a node does while mqctl is waiting for it to stop. */
  private static boolean isOfShutdown(PointReached point, FaultBegun cause) {
    return point.time() < cause.injected()
        && cause.nodes().contains(point.node())
        && cause.name().equals("terminate");
  }

  /** Returns the nodes that {@code same} stands for after some moves. */
  private static List<String> anchor(List<Move> prefix, int first, List<FaultBegun> begun) {
    return begun.reversed().stream()
        .filter(fault -> fault.index() >= first && fault.index() < first + prefix.size())
        .filter(
            fault ->
                !fault.point().isEmpty()
                    || !prefix.get(fault.index() - first).nodes().equals(Cue.OTHERS))
        .findFirst()
        .map(FaultBegun::nodes)
        .orElse(List.of());
  }

  /** Leaves out what only the final reads have reached, because no fault strikes during them. */
  private List<PointReached> reached(Reading run) {
    isCutOff |= run.evidence().last(Cued.PointsCutOff.class).isPresent();
    long endNanos = run.loadEndNanos();
    return run.evidence().all(PointReached.class).stream()
        .filter(each -> grid.targets().contains(grid.service(each.node())))
        .filter(each -> each.time() <= endNanos)
        .sorted(Comparator.comparingLong(PointReached::time))
        .toList();
  }

  private boolean add(
      PointReached reached, Origin origin, List<Move> prefix, String selector, long waitMillis) {
    if (reached.point().kind() == Point.Kind.LOG) {
      return logLines.size() < Points.MAX_OF_KIND && logLines.add(reached.point().name());
    }
    long rounded = Math.ceilDiv(waitMillis + MIN_WAIT_MILLIS, 100) * 100;
    KnownPoint point = known(reached, origin, prefix, selector, Math.min(rounded, MAX_WAIT_MILLIS));
    Optional<KnownPoint> usual = Optional.ofNullable(points.get(point.usualKey()));
    // A node that catches up may make its usual calls, but leave out the syncs between them.
    if (usual.isPresent()
        && !(origin == Origin.LONG_OUTAGE && selector.equals(Cue.SAME) && point.risksMuch())) {
      points.put(point.usualKey(), usual.get().plus(point));
      return false;
    }
    boolean isNew = !points.containsKey(point.key());
    if (isNew && points.size() >= Points.MAX_OF_KIND) {
      isCutOff = true;
      return false;
    }
    points.merge(point.key(), point, KnownPoint::plus);
    return isNew;
  }

  private KnownPoint known(
      PointReached reached, Origin origin, List<Move> prefix, String selector, long waitMillis) {
    Service service = grid.service(reached.node());
    Point point = reached.point();
    // The nodes of a cluster file run one program, so it does not matter which of them receives.
    String name =
        point.kind() == Point.Kind.MESSAGE
            ? point.name().replaceFirst(" to n[0-9]+$", " to n*")
            : point.name();
    return new KnownPoint(
        service.isContainer() ? service.group() : "",
        new Point(name, point.syncs(), point.grows(), point.unsyncedBytes()),
        List.of(reached.node()),
        reached.count(),
        origin,
        prefix,
        selector,
        waitMillis);
  }
}
