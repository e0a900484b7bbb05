package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Judge;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.judge.Trust;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What must be tried before a search can say OK. */
public final class Plan implements Judge.Intent {
  public final PointCatalog catalog;
  private final Knowledge known;

  /** These follow from what is known, and are computed again after {@link #changed}. */
  private final Map<AttemptId, Attempt> attempts = new LinkedHashMap<>();

  private final Map<String, List<Attempt>> cells = new HashMap<>();
  private final Map<String, Boolean> usable = new HashMap<>();
  private Samples samples;

  public Plan(Knowledge known, PointCatalog.Conclusions points) {
    this.known = known;
    catalog = new PointCatalog(points, known.layout, maySkipFiles());
    changed();
  }

  /** Must be called whenever something has become known that may change it. */
  public void changed() {
    attempts.clear();
    forgetLookups();
    samples = new Samples(known, catalog);
    if (known.baseline.pace().isPresent()) {
      Stream.of(
              new Storms(known).attempts(),
              new WholeServices(known, this).attempts(),
              new Sequences(known, this).attempts(),
              new AtPoints(known, this).attempts())
          .flatMap(List::stream)
          .forEach(it -> attempts.putIfAbsent(it.key(), it));
    }
  }

  /** Must be called before a run is judged, so that nothing depends on what was asked before. */
  public void forgetLookups() {
    cells.clear();
    usable.clear();
  }

  /**
   * Returns all attempts, also those that have run. Each keeps its key from one release to the
   * next.
   */
  public Stream<Attempt> attempts() {
    return attempts.values().stream();
  }

  /** Returns the attempts that are not left to other shards. */
  public Stream<Attempt> own() {
    return attempts().filter(this::isOwn);
  }

  public boolean isOwn(Attempt attempt) {
    return new Division(known, this).claim(attempt) != Division.Claim.FOREIGN;
  }

  /** Returns true if this shard may yet leave an attempt to another, and so should run it last. */
  public boolean mayBeForeign(Attempt attempt) {
    return new Division(known, this).claim(attempt) == Division.Claim.UNLESS_COMMON;
  }

  /** Returns true unless an attempt has to wait for its first pass, in this shard. */
  public boolean isDue(Attempt attempt) {
    return known.isDue(attempt)
        || attempt.key().follows().flatMap(this::attempt).filter(it -> !isOwn(it)).isPresent();
  }

  @Override
  public Optional<Attempt> attempt(AttemptId key) {
    return Optional.ofNullable(attempts.get(key));
  }

  /** Returns true unless the user has asked for all files, or for particular ones. */
  private boolean maySkipFiles() {
    return known.isOfApplication() && !known.options.selection().namesFiles();
  }

  /**
   * Returns true for a dependency: the user's tests ask whether their own code is right, not its
   * files.
   */
  public boolean sparesFiles(String node) {
    Topology topology = known.baseline.topology();
    return maySkipFiles()
        && known.layout.service(node).isStock()
        // If no service calls another, the application runs inside the tests.
        && (topology.isCalled(node) || known.targets().stream().noneMatch(topology::isCalled));
  }

  /**
   * Returns true if the clusters of trials get supervisors, which cost much processor time. If an
   * application writes no files of its own, only its power losses need them.
   */
  public boolean prefersSupervisors() {
    return known.baseline.prefersSupervisors()
        && (!known.isOfApplication()
            || catalog.all().stream().anyMatch(it -> it.isOfFile() && !isOfDependency(it)));
  }

  Samples samples() {
    return samples;
  }

  /** Returns true for a file of a service of whose many files only some are tried. */
  public boolean isSampled(KnownPoint point) {
    return samples.isInTree(point) && !isOfDependency(point);
  }

  /** Returns true if a chosen fault is left out at some message, because it is tried at another. */
  public boolean samplesMessages() {
    AtPoints aimed = new AtPoints(known, this);
    return catalog.all().stream().anyMatch(it -> !it.isOfFile() && aimed.leavesOutFaults(it));
  }

  /** Returns true if only nodes whose files are spared have reached a point. */
  boolean isOfDependency(KnownPoint point) {
    return point.nodes().stream().allMatch(this::sparesFiles);
  }

  /** Returns the attempts that fill a cell: its own, or those of equal replicas. */
  public List<Attempt> covering(Service service, Outage outage) {
    return new WholeServices(known, this).covering(service, outage);
  }

  /** Returns the cells that must first show which tests can be believed during an attempt. */
  public List<Attempt> prerequisites(Attempt attempt) {
    if (!attempt.expectsTestsToPass() || known.layout.load() != Layout.Load.TESTS) {
      return List.of();
    }
    return plain(List.of(attempt)).stream()
        .filter(cell -> known.trust.isUnsettled(cell) && !known.alwaysFails(cell))
        .filter(cell ->
            !known.trust.hasComeBack(cell)
                || (known.ledger.runs(cell.key()) < Trust.MAX_RUNS
                    && !known.pace().outlastsOutage()))
        .toList();
  }

  /**
   * Returns the outages that are left out at some point, because they already break the system when
   * they strike at an arbitrary moment.
   */
  public List<Outage> notAimed() {
    return failingAnyway().map(Selection.Strike::outage).distinct().sorted().toList();
  }

  private Stream<Selection.Strike> failingAnyway() {
    return chosenAtPoints((point, outage) ->
        new AtPoints(known, this)
            .chosen(point, outage, false).stream()
                .allMatch(node -> plain(node, outage).stream().anyMatch(known::alwaysFails)));
  }

  /**
   * Returns the chosen faults at points that have struck, or whose result is known without that.
   */
  public Stream<Selection.Strike> settledAtPoints() {
    Set<Place> struck =
        known.ledger.all().stream()
            .filter(it -> it.state().hasStruck())
            .map(it -> it.attempt().place())
            .collect(Collectors.toCollection(HashSet::new));
    known.findings.all().forEach(it -> struck.add(known.findings.place(it)));
    return Stream.concat(
        failingAnyway(),
        chosenAtPoints((point, outage) -> struck.contains(new Place.AtPoint(point.key(), outage))));
  }

  private Stream<Selection.Strike> chosenAtPoints(BiPredicate<KnownPoint, Outage> test) {
    AtPoints aimed = new AtPoints(known, this);
    List<Selection.Strike> strikes = new ArrayList<>();
    for (KnownPoint point : catalog.all()) {
      for (Outage outage : aimed.outages(point)) {
        if (test.test(point, outage)) {
          for (String node : aimed.chosen(point, outage, false)) {
            strikes.add(
                new Selection.Strike(
                    known.layout.service(node), outage, Optional.of(point.point())));
          }
        }
      }
    }
    return strikes.stream();
  }

  /** Returns true if the table has such a cell. */
  public boolean hasCell(Service service, Outage outage) {
    boolean hasNoCaller =
        outage.needsCallers()
            && !known.baseline.topology().isCalled(service.node())
            && !known.options.selection().names(outage);
    return !hasNoCaller
        && service.fits().contains(outage)
        && known.options.selection().includes(service, outage);
  }

  /** Returns the attempts that show what an outage does to a node at no particular point. */
  List<Attempt> plain(String node, Outage outage) {
    return cells.computeIfAbsent(
        node + outage.unaimed(),
        _ -> {
          Service service = known.layout.service(node);
          return service.fits().contains(outage.unaimed())
                  && known.baseline.idle(service, outage.unaimed()).isEmpty()
              ? new WholeServices(known, this).firstForms(service, outage.unaimed())
              : List.of();
        });
  }

  private Set<Attempt> plain(List<Attempt> attempts) {
    Set<Attempt> all = new LinkedHashSet<>();
    for (Attempt attempt : attempts) {
      for (Move move : attempt.moves()) {
        attempt.nodes().forEach(node -> all.addAll(plain(node, move.outage())));
      }
    }
    return all;
  }

  /**
   * A wait in which no fault has struck is a run without faults. Each run of an application's tests
   * does the same, so a point that was due in that time need not be waited for by itself.
   */
  @Override
  public List<Attempt> missedToo(Round round) {
    Attempt waiter = round.attempts().getFirst();
    Result run = round.result();
    if (!known.isOfApplication()
        || waiter.aimed() != 0
        || !run.faults().begun().isEmpty()
        || run.isStarved()
        || run.sights().isCutOff()
        || !known.baseline.seeksPoints()) {
      return List.of();
    }
    Set<PointId> done = catalog.keysAtWork(run);
    waiter.point().ifPresent(done::add);
    // Without supervisors, no call on a file is seen.
    boolean seesFiles = prefersSupervisors();
    return attempts()
        .filter(it -> it.aimed() == 0 && it.key().isFirst() && known.isOpen(it))
        .filter(it -> it.aim().withinMillis() <= waiter.aim().withinMillis())
        .filter(it -> seesFiles || !catalog.of(it).orElseThrow().isOfFile())
        .filter(it -> done.add(it.point().orElseThrow()))
        .toList();
  }

  @Override
  public Optional<List<String>> fragile(List<Attempt> attempts) {
    return known.layout.load() != Layout.Load.TESTS
            || !attempts.stream().allMatch(Attempt::expectsTestsToPass)
        ? Optional.empty()
        : known.trust.fragile(attempts, plain(attempts), known.pace());
  }

  /**
   * Returns true if an outage may be used beyond the table: it fits, is wanted, and is survived.
   */
  public boolean mayUse(String node, Outage outage) {
    return usable.computeIfAbsent(
        node + outage,
        _ -> {
          Service service = known.layout.service(node);
          return service.fits().contains(outage)
              && !known.baseline.hasEnded(node)
              && (known.baseline.canSupervise() || !outage.needsDisk())
              && !known.options.selection().skips(service, outage)
              && plain(node, outage).stream().noneMatch(known::alwaysFails);
        });
  }

  boolean mayUseAll(Outage outage) {
    return known.targets().stream().allMatch(node -> mayUse(node, outage));
  }
}
