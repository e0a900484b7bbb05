package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.evidence.Cued.PointReached;
import io.mq.ctl.point.Point;
import io.mq.ctl.point.Points;
import io.mq.ctl.search.loop.KnownPoint.Origin;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The points that the runs of a search have reached, and the way to each. Bounded. */
public final class PointCatalog {

  private static final long MIN_WAIT_MILLIS = 1_500;
  private static final long MAX_WAIT_MILLIS = 150_000;

  /** The shortest wait for a point that has come only once. */
  private static final long RARE_MILLIS = 8_000;

  private static final Pattern RECEIVER = Pattern.compile(" to n[0-9]+$");

  /** The saved form. */
  public record Saved(List<KnownPoint> points, List<String> logLines, boolean isCutOff) {}

  /**
   * What a run of attempts has added.
   *
   * @param isChanged whether there is anything new to try
   * @param fruitful the attempts that have brought new points, or new kinds of log lines
   */
  record News(boolean isChanged, Set<Attempt> fruitful) {}

  private final Layout layout;
  private final Options options;
  private final Map<String, KnownPoint> points = new LinkedHashMap<>();

  /** Lines of logs are not tried, but a new kind shows that a run has reached new code. */
  private final Set<String> logLines;

  private boolean isCutOff;
  private boolean isChanged;

  PointCatalog(Saved saved, Layout layout, Options options) {
    this.layout = layout;
    this.options = options;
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

  /**
   * Takes a run without faults.
   *
   * @param misjudged receives the keys of points that need another way, or a far longer wait
   */
  void addCalm(Result run, Consumer<String> misjudged) {
    for (PointReached each : reached(run)) {
      if (KnownPoint.isOfStart(each.point())) {
        continue; // A restart has to bring it.
      }
      KnownPoint point = known(each, Origin.WORK, List.of(), "", calmWaitMillis(each, run));
      KnownPoint old = points.get(point.key());
      if (old != null
          && (old.origin() != Origin.WORK || point.waitMillis() > 2 * old.waitMillis())) {
        // A timer may have brought it while a fault seemed to.
        points.put(point.key(), point.plus(old.origin() == Origin.WORK ? old.waiting(0) : old));
        misjudged.accept(point.key());
      } else {
        var _ = add(point);
      }
    }
  }

  /**
   * Returns twice the usual distance of a point. One that came only as the load began, such as the
   * greeting on a connection, will come as early on the next cluster or not at all.
   */
  private static long calmWaitMillis(PointReached point, Result run) {
    long runMillis = run.sights().loadEndNanos() / 1_000_000;
    long lastMillis = point.lastTime() / 1_000_000;
    long usualMillis = Math.min(2 * runMillis / point.count(), Math.max(runMillis, RARE_MILLIS));
    return 2 * run.tests().usualMillis()
        + (lastMillis < runMillis / 8 ? Math.max(RARE_MILLIS, 2 * lastMillis) : usualMillis);
  }

  /**
   * Takes a run of attempts. Each new point gets the moves of its attempt that had begun by then.
   */
  News add(Round round) {
    isChanged = false;
    Set<Attempt> fruitful = new LinkedHashSet<>();
    List<FaultBegun> begun = round.result().faults().begun();
    for (PointReached each : reached(round.result())) {
      Optional<FaultBegun> cause =
          isOfCatchUp(each, round)
              ? Optional.of(begun.getLast())
              : begun.reversed().stream().filter(fault -> fault.time() <= each.time()).findFirst();
      if (cause.isEmpty() || isOfShutdown(each, cause.get(), round)) {
        KnownPoint seen = known(each, Origin.WORK, List.of(), "", 0).waiting(0);
        if (points.containsKey(seen.key())) {
          merge(seen.key(), seen);
        }
      } else if (add(after(cause.get(), each, round))) {
        fruitful.add(round.attempts().get(round.owner(cause.get().index())));
      }
    }
    return new News(isChanged, fruitful);
  }

  private KnownPoint after(FaultBegun cause, PointReached reached, Round round) {
    int owner = round.owner(cause.index());
    int first = round.first(owner);
    Attempt attempt = round.attempts().get(owner);
    List<Move> prefix = List.copyOf(attempt.moves().subList(0, cause.index() - first + 1));
    long sinceNanos = reached.time() - cause.time();
    if (sinceNanos < 0) {
      sinceNanos = (round.result().sights().loadEndNanos() - cause.time()) / 2;
    }
    long waitMillis = 2 * Math.max(0, sinceNanos / 1_000_000 - prefix.getLast().forMillis());
    boolean isSame = anchor(prefix, first, round).contains(reached.node());
    return known(reached, attempt.brings(), prefix, isSame ? Move.SAME : Move.OTHERS, waitMillis);
  }

  /**
   * Only the first occurrence of a point has a time. If a node that was away has much unsynced at
   * one of its usual points, that may well have been while it caught up.
   */
  private boolean isOfCatchUp(PointReached reached, Round round) {
    Attempt attempt = round.attempts().getFirst();
    return round.attempts().size() == 1
        && attempt.brings() == Origin.LONG_OUTAGE
        && anchor(attempt.moves(), 0, round).contains(reached.node())
        && known(reached, Origin.WORK, List.of(), "", 0).risksMuch();
  }

  /** No fault can wait for what a node does while mqctl is waiting for it to stop. */
  private static boolean isOfShutdown(PointReached point, FaultBegun cause, Round round) {
    return point.time() < cause.injected()
        && cause.nodes().contains(point.node())
        && Attempt.moves(round.attempts()).get(cause.index()).outage() == Outage.RESTART;
  }

  /** Returns the nodes that {@code same} stands for after some moves. */
  private static List<String> anchor(List<Move> prefix, int first, Round round) {
    return round.result().faults().begun().reversed().stream()
        .filter(fault -> fault.index() >= first && fault.index() < first + prefix.size())
        .filter(
            fault ->
                !fault.point().isEmpty()
                    || !prefix.get(fault.index() - first).nodes().equals(Move.OTHERS))
        .findFirst()
        .map(FaultBegun::nodes)
        .orElse(List.of());
  }

  /** Leaves out what only the final reads have reached, because no fault strikes during them. */
  private List<PointReached> reached(Result run) {
    isCutOff |= run.sights().isCutOff();
    return run.sights().points().stream()
        .filter(each -> layout.targets().stream().anyMatch(it -> it.node().equals(each.node())))
        .filter(each -> each.time() <= run.sights().loadEndNanos())
        .sorted(Comparator.comparingLong(PointReached::time))
        .toList();
  }

  /** Returns true if the point is new. */
  private boolean add(KnownPoint point) {
    if (point.point().kind() == Point.Kind.LOG) {
      boolean isNew = logLines.size() < Points.MAX_OF_KIND && logLines.add(point.point().name());
      isChanged |= isNew;
      return isNew;
    }
    // A node that catches up may make its usual calls, but leave out the syncs between them.
    boolean isOwnPlace =
        point.origin() == Origin.LONG_OUTAGE
            && point.selector().equals(Move.SAME)
            && point.risksMuch();
    String key =
        points.containsKey(point.usualKey()) && !isOwnPlace ? point.usualKey() : point.key();
    if (points.containsKey(key)) {
      merge(key, point);
      return false;
    }
    if (points.size() >= Points.MAX_OF_KIND) {
      isCutOff = true;
      return false;
    }
    points.put(key, point);
    isChanged = true;
    return true;
  }

  private void merge(String key, KnownPoint seen) {
    KnownPoint old = points.get(key);
    KnownPoint both = old.plus(seen);
    points.put(key, both);
    isChanged |= !both.nodes().equals(old.nodes()) || !both.point().equals(old.point());
  }

  private KnownPoint known(
      PointReached reached, Origin origin, List<Move> prefix, String selector, long waitMillis) {
    Service service = layout.service(reached.node());
    Point point = reached.point();
    // The nodes of a cluster file run one program, so it does not matter which of them receives.
    String name =
        point.kind() == Point.Kind.MESSAGE
            ? RECEIVER.matcher(point.name()).replaceFirst(" to n*")
            : point.name();
    long unsynced =
        options.uses(Heuristic.UNSYNCED_STAKE)
            ? point.unsyncedBytes()
            : Math.min(1, point.unsyncedBytes());
    return new KnownPoint(
        service.isContainer() ? service.group() : "",
        new Point(name, point.syncs(), point.grows(), unsynced),
        List.of(reached.node()),
        reached.count(),
        origin,
        prefix,
        selector,
        Math.min(Math.ceilDiv(waitMillis + MIN_WAIT_MILLIS, 100) * 100, MAX_WAIT_MILLIS));
  }
}
