package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.KnownPoint.Origin;
import io.mq.ctl.search.model.PointId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the plan for an application as large as the kinds of things that it does. A service that
 * fills a tree of folders, or speaks a rich protocol, has many points of one kind, and for most
 * faults one of those stands for them all. With {@code --deep}, and for a point that the user
 * names, each stands for itself.
 *
 * <p>For any system, it also leaves out the forms of a fault that take long and repeat another
 * trial.
 */
final class Samples {

  /** A kind with more points is crowded. */
  private static final int FEW = 6;

  /** Each trial runs the tests several times, so from this length on there is time for fewer. */
  private static final long COSTLY_MILLIS = 1_000;

  /** A longer wait is for a timer or for luck, and not for what each run of the tests does. */
  static final long RARE_MILLIS = 60_000;

  private static final Pattern PORT = Pattern.compile(" on [0-9]+");
  private static final Pattern TEMPORARY = Pattern.compile("(?i)[ /.]te?mp[^ ]*/");

  private final Knowledge known;
  private final PointCatalog catalog;
  private final boolean isCostly;

  /** By the key of each point of a crowded kind, all points of that kind, the best first. */
  private final Map<PointId, List<KnownPoint>> crowds = new HashMap<>();

  /** The same for each file of a service that fills a tree, with all its files. */
  private final Map<PointId, List<KnownPoint>> trees = new HashMap<>();

  /** The point that was chosen for a group and an outage. It stays once it has had a trial. */
  private final Map<List<Object>, Optional<PointId>> choices = new HashMap<>();

  Samples(Knowledge known, PointCatalog catalog) {
    this.known = known;
    this.catalog = catalog;
    isCostly = known.baseline.pace().filter(it -> it.usualMillis() >= COSTLY_MILLIS).isPresent();
    List<KnownPoint> all =
        catalog.all().stream()
            .filter(it -> known.isOfApplication() && it.hasWay())
            .filter(it -> !known.options.selection().names(it.point()))
            .sorted(order())
            .toList();
    // Whoever has many files of one kind finds more of each kind with each restart.
    for (List<KnownPoint> files :
        groups(all.stream().filter(KnownPoint::isOfFile), KnownPoint::nodes)) {
      if (groups(files.stream(), Samples::kind).stream().anyMatch(it -> it.size() > FEW)) {
        index(trees, files);
        groups(files.stream(), it -> it.point().verb()).forEach(it -> index(crowds, it));
      }
    }
    groups(all.stream().filter(it -> !it.isOfFile()), Samples::kind).stream()
        .filter(it -> it.size() > FEW || (isCostly && it.getFirst().origin() != Origin.WORK))
        .forEach(it -> index(crowds, it));
  }

  /** Returns true if the kind of a point is crowded among some others. */
  static boolean isCrowded(KnownPoint point, Collection<KnownPoint> others) {
    List<Object> kind = kind(point);
    return others.stream()
        .filter(it -> it.hasWay() || !point.hasWay())
        .filter(it -> kind(it).equals(kind))
        .skip(FEW)
        .findAny()
        .isPresent();
  }

  private static void index(Map<PointId, List<KnownPoint>> map, List<KnownPoint> group) {
    group.forEach(it -> map.put(it.key(), group));
  }

  private static Collection<List<KnownPoint>> groups(
      Stream<KnownPoint> points, Function<KnownPoint, Object> key) {
    return points.collect(Collectors.groupingBy(key)).values();
  }

  private static List<Object> kind(KnownPoint point) {
    Matcher port = PORT.matcher(point.isOfFile() ? "" : point.point().name());
    return List.of(
        point.nodes(),
        point.point().verb(),
        port.find() ? port.group() : "",
        point.origin() == Origin.WORK);
  }

  /**
   * The best point comes with the load, and soon. Among messages it is a rare one, since most of
   * the frequent ones only read.
   */
  private static Comparator<KnownPoint> order() {
    return Comparator.comparing((KnownPoint it) -> it.origin() != Origin.WORK || it.count() < 2)
        .thenComparing(it -> TEMPORARY.matcher(it.point().name()).find())
        .thenComparingLong(it -> it.isOfFile() ? it.waitMillis() : it.count())
        .thenComparing(KnownPoint::key);
  }

  boolean wants(KnownPoint point, Outage outage) {
    if (point.isOfFile()) {
      // A crash is tried at each verb, and the other faults once.
      boolean isCrash = outage.error().isEmpty() && outage.stopsNodes();
      boolean addsLittle =
          isCostly && trees.containsKey(point.key()) && isCrash && !outage.needsDisk();
      return stands(point, outage, isCrash && !addsLittle ? crowds : trees);
    }
    return isWantedAtEach(point, outage) || stands(point, outage, crowds);
  }

  /** Work may be half done at any request, and repeated after any reply. */
  private boolean isWantedAtEach(KnownPoint message, Outage outage) {
    boolean isLikeliest = outage.has(message.isRequest() ? Open.CLOSED : Open.RESET);
    boolean isLikely = outage.has(Open.CLOSED) || outage.has(Open.RESET);
    return isCostly ? isLikeliest && message.origin() == Origin.WORK : isLikely;
  }

  /** Returns true if an outage that is tried at a point could as well be tried at a similar one. */
  boolean isStandIn(KnownPoint point, Outage outage) {
    return point.isOfFile()
        ? isInTree(point)
        : crowds.containsKey(point.key()) && !isWantedAtEach(point, outage);
  }

  /** Many resets in a row take long. A pool is most often forgotten as a transaction begins. */
  boolean wantsManyResets(KnownPoint point) {
    return !isCostly
        || crowds.getOrDefault(point.key(), List.of(point)).stream()
            .min(
                Comparator.comparing((KnownPoint it) ->
                        !it.point().name().toUpperCase(Locale.ROOT).contains(" BEGIN "))
                    .thenComparing(KnownPoint::key))
            .equals(Optional.of(point));
  }

  /**
   * Returns true for a call of ordinary work that comes again after a long outage. Its node is in
   * another state there, so each fault is tried again. But the forms of a fault differ in how the
   * call fails, which ordinary work shows without a long outage for each.
   */
  private boolean repeatsRoutine(KnownPoint point) {
    return Sequences.hasLongOutage(point.prefix())
        && catalog.comesAtWork(point)
        && !wantsAll(point);
  }

  private boolean wantsAll(KnownPoint point) {
    return known.options.isDeep() || known.options.selection().names(point.point());
  }

  /** Returns the forms of an outage in the first pass. */
  List<FaultVariant> variants(KnownPoint point, Outage outage) {
    List<FaultVariant> all = FaultVariant.of(outage);
    return repeatsRoutine(point) ? all.subList(0, 1) : all;
  }

  boolean wantsSecondPass(KnownPoint point, Outage outage) {
    if (wantsAll(point)) {
      return true;
    }
    if (repeatsRoutine(point)) {
      // Ordinary work never has so much to lose as a node that catches up without syncs.
      return point.stakeBytes() > 0 && outage.has(Returns.WITH_ONLY_SYNCED);
    }
    if (!known.isOfApplication()) {
      // A pause loses no file, so a later call is no harder than the first. Leases are a matter of
      // messages, and those get the longer pause too.
      return !(known.baseline.hasRoles() && point.isOfFile() && outage.has(Open.FROZEN));
    }
    if (!point.isOfFile() && point.waitMillis() > RARE_MILLIS) {
      return false; // Its second occurrence would keep the tests running for minutes.
    }
    return point.isOfFile()
        ? !trees.containsKey(point.key())
        : point.origin() == Origin.WORK && !isCostly && stands(point, outage, crowds);
  }

  boolean isInTree(KnownPoint point) {
    return trees.containsKey(point.key());
  }

  /** A route with an id that was taken for a word never comes again, and so can stand for none. */
  private boolean isLostMessage(KnownPoint point, Outage outage) {
    return !point.isOfFile()
        && !known.ledger.struckPoints().contains(point.key())
        && Stream.of(outage, Outage.KILL, Outage.RESET)
            .anyMatch(it -> known.ledger.is(AttemptId.of(point.key(), it), Ledger.State.MISSED));
  }

  /** Returns true if a point is the one of its group at which an outage is tried. */
  private boolean stands(KnownPoint point, Outage outage, Map<PointId, List<KnownPoint>> groups) {
    List<KnownPoint> group = groups.get(point.key());
    if (group == null) {
      return true;
    }
    return choices
        .computeIfAbsent(
            List.of(group.getFirst().key(), group.size(), outage),
            _ ->
                group.stream()
                    .filter(it -> outage.fits(it.point()))
                    .min(
                        Comparator.comparing((KnownPoint it) -> isLostMessage(it, outage))
                            .thenComparing(
                                it -> known.ledger.runs(AttemptId.of(it.key(), outage)) == 0)
                            // Of shards, each has run the second pass at a choice of its own.
                            .thenComparing(it ->
                                known.ledger.runs(AttemptId.of(it.key(), outage).inPass(2)) == 0))
                    .map(KnownPoint::key))
        .equals(Optional.of(point.key()));
  }
}
