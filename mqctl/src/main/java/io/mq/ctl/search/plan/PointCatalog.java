package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.os.point.MessageName;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.KnownPoint.Occasion;
import io.mq.ctl.search.model.KnownPoint.Origin;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The points that the runs of a search have reached, and the way to each. Bounded. */
public final class PointCatalog {

  private static final long MIN_WAIT_MILLIS = 1_500;
  private static final long MAX_WAIT_MILLIS = 150_000;

  /** The shortest wait for a point that has come only once. */
  private static final long RARE_MILLIS = 8_000;

  /** So many new kinds of files in a row that get the same call in a start are a loop over them. */
  private static final int MIN_LOOP = 6;

  /** A little longer than the first run without faults. */
  private static final long YOUNG_NANOS = 5_000_000_000L;

  /** Occurrences that follow each other so closely belong to one step. */
  private static final long BURST_MILLIS = 100;

  /**
   * What it knows between two calls.
   *
   * @param folded the keys of the calls of loops, each with that of the point that stands for them
   */
  public record Conclusions(
      List<KnownPoint> points, Map<PointId, PointId> folded, boolean isCutOff) {}

  private final Layout layout;

  /** Whether the plan takes only some files of a crowded kind; see {@link Samples}. */
  private final boolean samplesFiles;

  private final Map<PointId, KnownPoint> points = new LinkedHashMap<>();

  private final Map<PointId, PointId> folded;
  private boolean isCutOff;

  PointCatalog(Conclusions earlier, Layout layout, boolean samplesFiles) {
    this.layout = layout;
    this.samplesFiles = samplesFiles;

    earlier.points().forEach(point -> points.put(point.key(), point));
    folded = new HashMap<>(earlier.folded());
    // An earlier call may have dropped files that this one wants to try.
    isCutOff = earlier.isCutOff() || (!samplesFiles && points.size() >= Points.MAX_OF_KIND);
  }

  public Conclusions conclusions() {
    return new Conclusions(List.copyOf(points.values()), new TreeMap<>(folded), isCutOff);
  }

  /** Returns the point at which an attempt strikes, if it has one. */
  public Optional<KnownPoint> of(Attempt attempt) {
    return attempt.point().map(points::get);
  }

  public Collection<KnownPoint> all() {
    return Collections.unmodifiableCollection(points.values());
  }

  /** Returns true if a fault at a point hits only one of several requests or calls. */
  public boolean standsForSeveral(KnownPoint point) {
    return point.isOfFile()
        ? folded.containsValue(point.key())
        : MessageName.isShared(point.point().name());
  }

  /**
   * Returns the point that comes most often while a node that catches up has much unsynced data.
   * Then the place matters less than that the fault strikes at all, and rare points may not come.
   */
  public Optional<KnownPoint> surestStake() {
    return points.values().stream()
        .filter(it -> it.stakeBytes() > 0)
        .max(Comparator.comparingLong(KnownPoint::count));
  }

  /**
   * Takes a run without faults.
   *
   * @param misjudged receives the keys of points that need another way, or a far longer wait
   */
  public void addBaseline(Result run, Consumer<PointId> misjudged) {
    Set<PointId> recurring = new HashSet<>();
    for (PointReached each : reached(run)) {
      if (each.point().isOfStart()) {
        continue; // A restart has to bring it.
      }
      KnownPoint point = atWork(each, waitMillisAtWork(each, run));
      KnownPoint old = points.get(point.key());
      if (each.lastTime()
          <= run.sights().readyNanos() + (layout.hasTests() ? 0 : Pace.SETTLE_MILLIS * 1_000_000)) {
        add(point.from(Origin.FIRST_USE));
        continue;
      }
      if (!layout.hasTests()
          && isOneBurst(each)
          && each.lastTime() <= run.sights().readyNanos() + YOUNG_NANOS) {
        add(point.from(Origin.NEW_CLUSTER));
        continue;
      }
      recurring.add(point.key());
      if (old != null
          && (old.origin() != Origin.WORK || point.waitMillis() > 2 * old.waitMillis())) {
        // A timer may have brought it while a fault seemed to.
        points.put(point.key(), point.plus(old.origin() == Origin.WORK ? old.waiting(0) : old));
        misjudged.accept(point.key());
      } else {
        add(point);
      }
    }
    // Trials of tests share their clusters, so a point that came only on a new one is out of reach.
    long runMillis = run.sights().loadEndNanos() / 1_000_000;
    points.replaceAll((key, point) ->
        layout.load() == Layout.Load.TESTS
                && point.origin() == Origin.WORK
                && !recurring.contains(key)
                && runMillis > 2 * point.waitMillis()
            ? point.from(Origin.FIRST_USE)
            : point);
  }

  /** Returns the keys of the points that a run without faults has reached. */
  Set<PointId> keysAtWork(Result run) {
    return reached(run).stream()
        .map(it -> atWork(it, 0).key())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns twice the usual distance of a point. One that came only early in the run will come as
   * early on the next cluster, or not at all.
   */
  private static long waitMillisAtWork(PointReached point, Result run) {
    long runMillis = run.sights().loadEndNanos() / 1_000_000;
    long lastMillis = point.lastTime() / 1_000_000;
    long distanceMillis =
        isOneBurst(point) ? runMillis : Math.max(point.gapMillis(), runMillis / point.count());
    long usualMillis = Math.min(2 * distanceMillis, Math.max(runMillis, RARE_MILLIS));
    return 2 * run.tests().usualMillis()
        + (lastMillis < runMillis / 8 ? Math.max(RARE_MILLIS, 2 * lastMillis) : usualMillis);
  }

  private static boolean isOneBurst(PointReached point) {
    return point.gapMillis() < BURST_MILLIS
        && point.lastTime() - point.time() < 10 * BURST_MILLIS * 1_000_000;
  }

  /**
   * Takes a run of attempts. Each new point gets the moves of its attempt that had begun by then.
   */
  public void add(Round round) {
    List<FaultBegun> begun = round.result().faults().begun();
    record Cause(FaultBegun fault, String node) {}
    Map<Cause, List<KnownPoint>> byCause = new LinkedHashMap<>();
    for (PointReached each : reached(round.result())) {
      Optional<FaultBegun> cause =
          begun.reversed().stream().filter(fault -> fault.time() <= each.time()).findFirst();
      if (cause.isEmpty()
          || isOfShutdown(each, cause.get(), round)
          || owner(cause.get(), round).isChained()) {
        KnownPoint seen = atWork(each, 0).waiting(0);
        points.computeIfPresent(seen.key(), (_, old) -> old.plus(seen));
      } else {
        byCause
            .computeIfAbsent(new Cause(cause.get(), each.node()), _ -> new ArrayList<>())
            .add(after(cause.get(), each, round));
      }
    }
    for (List<KnownPoint> seen : byCause.values()) {
      foldLoops(seen);
      seen.stream().filter(it -> !folded.containsKey(it.key())).forEach(this::add);
    }
  }

  private static Attempt owner(FaultBegun fault, Round round) {
    return round.attempts().get(round.owner(fault.index()));
  }

  /**
   * Takes the calls of one node in their order. Of a loop, the first call stays a point, because it
   * ends what came before, and the middle one stands for the rest. Only a start is folded: at work,
   * the syncs of a checkpoint look like a loop, too, and each guards other data.
   */
  private void foldLoops(List<KnownPoint> seen) {
    List<KnownPoint> calls =
        seen.stream()
            .filter(it -> it.occasion().isOfStart() && it.isOfFile())
            .filter(it -> !points.containsKey(it.key()) && !folded.containsKey(it.key()))
            .toList();
    int from = 0;
    for (int to = 1; to <= calls.size(); to++) {
      if (to < calls.size()
          && calls.get(to).point().verb().equals(calls.get(from).point().verb())) {
        continue;
      }
      KnownPoint middle = calls.get((from + to) / 2);
      if (to - from >= MIN_LOOP && folded.size() < Points.MAX_OF_KIND) {
        calls.subList(from + 1, to).stream()
            .filter(it -> !it.key().equals(middle.key()))
            .forEach(it -> folded.put(it.key(), middle.key()));
      }
      from = to;
    }
  }

  private KnownPoint after(FaultBegun cause, PointReached reached, Round round) {
    int owner = round.owner(cause.index());
    int first = round.first(owner);
    Attempt attempt = round.attempts().get(owner);
    List<Move> prefix = List.copyOf(attempt.moves().subList(0, cause.index() - first + 1));
    List<FaultBegun> begun =
        round.result().faults().begun().stream()
            .filter(it -> it.index() >= first && it.index() <= cause.index())
            .toList();
    // The wait for a point begins when all faults have ended.
    long endedMillis =
        begun.stream()
            .mapToLong(
                it -> it.injected() / 1_000_000 + lastsAtLeast(prefix.get(it.index() - first)))
            .max()
            .orElseThrow();
    long waitMillis = 2 * Math.max(0, reached.time() / 1_000_000 - endedMillis);
    boolean isSame = anchor(prefix, first, round).contains(reached.node());
    Origin origin = attempt.with(prefix).brings();
    Optional<Outage> stop =
        begun.reversed().stream()
            .filter(it -> it.nodes().contains(reached.node()))
            .map(it -> prefix.get(it.index() - first).outage())
            .filter(outage -> outage.stopsNodes())
            .findFirst();
    Occasion occasion = Occasion.WORK;
    if (reached.point().kind() == Point.Kind.FILE && stop.isPresent()) {
      boolean isBehind = isSame && attempt.leavesNodeBehind();
      if (isBehind && !reached.isStarting()) {
        occasion = Occasion.CATCHING_UP;
        // The others may have to elect a leader first, which takes longer in some runs.
        waitMillis = Math.max(waitMillis, RARE_MILLIS);
      } else if (isOfStart(reached, round.result())) {
        occasion = stop.get().has(Open.DRAINED) ? Occasion.STARTING : Occasion.RECOVERING;
      }
    }
    return known(reached, origin, prefix, isSame ? Move.SAME : Move.OTHERS, waitMillis, occasion);
  }

  /** Before its first answer, a node also does its usual work for the first request. */
  private boolean isOfStart(PointReached reached, Result run) {
    return run.sights().starts().stream().anyMatch(it -> it.includes(reached))
        || (reached.isStarting() && !comesAtWork(atWork(reached, 0)));
  }

  /** Returns true if ordinary work makes the same call as a point. */
  boolean comesAtWork(KnownPoint point) {
    KnownPoint usual =
        points.get(new PointId(point.service(), point.point().name(), PointId.Stage.WORK));
    return usual != null && usual.origin() == Origin.WORK;
  }

  private static long lastsAtLeast(Move move) {
    return move.runsOn() ? 0 : move.forMillis();
  }

  /** No fault can wait for what a node does while mqctl is waiting for it to stop. */
  private static boolean isOfShutdown(PointReached point, FaultBegun cause, Round round) {
    return point.time() < cause.injected()
        && cause.nodes().contains(point.node())
        && Attempt.moves(round.attempts()).get(cause.index()).outage().has(Open.DRAINED);
  }

  /** Returns the nodes that {@code same} stands for after some moves. */
  private static List<String> anchor(List<Move> prefix, int first, Round round) {
    return round.result().faults().begun().reversed().stream()
        .filter(fault -> fault.index() >= first && fault.index() < first + prefix.size())
        .filter(fault ->
            !fault.point().isEmpty()
                || !prefix.get(fault.index() - first).nodes().equals(Move.OTHERS))
        .findFirst()
        .map(FaultBegun::nodes)
        .orElse(List.of());
  }

  /** Leaves out what only the final reads have reached, because no fault strikes during them. */
  private List<PointReached> reached(Result run) {
    isCutOff |= run.sights().isCutOff();
    return RouteIds.fold(run, points.values()).stream()
        .filter(each -> layout.targets().stream().anyMatch(it -> it.node().equals(each.node())))
        .filter(each -> each.time() <= run.sights().loadEndNanos())
        .sorted(Comparator.comparingLong(PointReached::time))
        .toList();
  }

  private void add(KnownPoint point) {
    if (point.point().kind() == Point.Kind.LOG) {
      return; // No fault is tried at a line of a log.
    }
    PointId key = point.key();
    KnownPoint old = points.get(key);
    if (old != null) {
      points.put(key, isBetterWay(point, old) ? point.plus(old) : old.plus(point));
      return;
    }
    boolean isShortOfRoom = samplesFiles && points.size() >= Points.MAX_OF_KIND;
    if (isShortOfRoom && point.isOfFile() && Samples.isCrowded(point, points.values())) {
      return; // It would add no trial, and the rest of the room is for those that do.
    }
    if (points.size() >= (samplesFiles ? 2 : 1) * Points.MAX_OF_KIND) {
      isCutOff = true;
      return;
    }
    points.put(key, point);
  }

  /** What a start does needs no more than its shortest way, however it was first seen. */
  private static boolean isBetterWay(KnownPoint point, KnownPoint old) {
    boolean isOfStart = point.occasion().isOfStart();
    if (point.origin() == Origin.FAULT_AT_POINT) {
      return isOfStart
          && Sequences.hasLongOutage(old.prefix())
          && !Sequences.hasLongOutage(point.prefix());
    }
    return point.origin() == Origin.RECOVERY
        && old.origin().compareTo(Origin.RECOVERY) > 0
        && (!old.hasWay() || isOfStart);
  }

  private KnownPoint atWork(PointReached reached, long waitMillis) {
    return known(reached, Origin.WORK, List.of(), "", waitMillis, Occasion.WORK);
  }

  private KnownPoint known(
      PointReached reached,
      Origin origin,
      List<Move> prefix,
      String selector,
      long waitMillis,
      Occasion occasion) {
    Service service = layout.service(reached.node());
    Point point = reached.point();

    return new KnownPoint(
        service.isContainer() ? service.group() : "",
        point.renamed(KnownPoint.general(point.name())),
        List.of(reached.node()),
        reached.count(),
        origin,
        prefix,
        selector,
        Math.min(Math.ceilDiv(waitMillis + MIN_WAIT_MILLIS, 100) * 100, MAX_WAIT_MILLIS),
        occasion);
  }
}
