package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities.Doubt;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.model.Topology;
import io.mq.ctl.search.plan.Plan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A view of what a search has shown, and of what it has left. */
public record Progress(Knowledge known, Plan plan, Observations observations) {

  /**
   * A point, and what has been tried there.
   *
   * @param tallies the attempts that have run, with the state that a finding gives them
   * @param left how many more attempts it will get at most
   */
  public record PointResults(KnownPoint point, List<Tally> tallies, long left) {

    /** Returns true if a fault has struck there, and a check has followed. */
    public boolean wasTried() {
      return tallies.stream().anyMatch(it -> it.state().hasStruck());
    }
  }

  public Layout layout() {
    return known.layout;
  }

  public Shard shard() {
    return known.options.shard();
  }

  /** Returns the times of the trials; empty until the load has passed without faults. */
  public Optional<Pace> pace() {
    return known.baseline.pace();
  }

  /** Returns the run without faults that has failed, and so has ended the search. */
  public Optional<Outcome> obstacle() {
    return known.baseline.obstacle();
  }

  /** Returns true if nothing at all is left to try. Only then can a search be OK. */
  public boolean isFinished() {
    return obstacle().isPresent()
        || (!needsBaseline() && open().isEmpty() && unsettled().isEmpty());
  }

  /**
   * Returns true if the same command should start a new search. One that could not repeat an
   * earlier failure is kept, or the next call would forget that failure and say OK.
   */
  public boolean isClosed() {
    return obstacle().isPresent()
        || (isFinished() && unplannedFailures().isEmpty() && missedFailures().isEmpty());
  }

  /** Returns true if a run without faults is left, which may show more points. */
  public boolean needsBaseline() {
    return known.baseline.next().isPresent();
  }

  /** Returns the attempts that are left, also those of the second pass. */
  public List<Attempt> open() {
    return plan.own().filter(known::isOpen).toList();
  }

  /** Returns the attempts that failed before the inputs changed, and have not run since. */
  public List<Attempt> formerFailures() {
    return open().stream().filter(it -> known.outdated.hasFailed(it.key())).toList();
  }

  /**
   * Returns the places of the other trials that failed before the inputs changed, and that this
   * search does not repeat, because its plan lacks them. It starts from what has failed, and not
   * from the plan, so that no rule of the plan can hide a failure.
   */
  public List<String> unplannedFailures() {
    return failedPlaces(key -> plan.attempt(key).isEmpty() && !hasResult(key));
  }

  /**
   * Returns the places of those that it has planned, and whose faults have then met nothing. A fix
   * may have removed the point, but it may also have another name now, or be rare.
   */
  public List<String> missedFailures() {
    return failedPlaces(key ->
        !hasResult(key)
            && plan.attempt(key)
                .filter(it ->
                    !known.isOpen(it) && key.follows().filter(this::hasFailedOrIsInDoubt).isEmpty())
                .isPresent());
  }

  /**
   * Returns the places of the trials that failed before the inputs changed, and have now passed.
   */
  public List<String> notSeenAgain() {
    Predicate<AttemptId> hasPassed = key -> known.hasSurvived(key) && !hasFailedOrIsInDoubt(key);
    List<String> gone = new ArrayList<>(failedPlaces(hasPassed));
    gone.removeAll(failedPlaces(hasPassed.negate()));
    allFindings().forEach(it -> gone.remove(it.subject().key().place().name()));
    return gone;
  }

  private List<String> failedPlaces(Predicate<AttemptId> isChosen) {
    return known.outdated.failed().keySet().stream()
        .filter(isChosen)
        .sorted()
        .map(key -> known.outdated.failed().get(key).name())
        .distinct()
        .toList();
  }

  private boolean hasResult(AttemptId key) {
    return known.hasSurvived(key) || hasFailedOrIsInDoubt(key);
  }

  /** The result reports such an attempt anyway, unless the team has accepted it. */
  private boolean hasFailedOrIsInDoubt(AttemptId key) {
    return known.findings.blames(key)
        || known.findings.suspects(key)
        || tally(key).filter(it -> it.state() == Ledger.State.FAILED || it.isDoubt()).isPresent();
  }

  /** Returns the storms of the plan, also those that have run. */
  public List<Attempt> storms() {
    return plan.attempts().filter(Attempt::isStorm).toList();
  }

  /** Returns the services with so many files that one call of each kind stands for the others. */
  public List<Service> sampled() {
    return plan.catalog.all().stream()
        .filter(plan::isSampled)
        .flatMap(it -> it.nodes().stream())
        .distinct()
        .map(known.layout::service)
        .toList();
  }

  /** Returns the findings that are not accepted. */
  public List<Suspicion> findings() {
    return known.findings.open();
  }

  public List<Suspicion> allFindings() {
    return known.findings.all();
  }

  /** Returns the findings that need more runs. */
  public List<Suspicion> unsettled() {
    return findings().stream().filter(it -> known.findings.need(it).isPresent()).toList();
  }

  public boolean seeksPoints() {
    return known.baseline.seeksPoints();
  }

  public Topology topology() {
    return known.baseline.topology();
  }

  /** Returns true if each run of the tests gets a new cluster, because they fail on a used one. */
  public boolean passesOnce() {
    return known.baseline.passesOnce();
  }

  /**
   * Returns the services that faults can hit, and that no test has reached, or missed in an outage.
   * Traffic is not the only way to a service, so a finding there outweighs it.
   */
  public List<Service> unreached() {
    return known.layout.targets().stream()
        .filter(it -> topology().isUnseen(it.node()) && !known.baseline.hasEnded(it.node()))
        .filter(it ->
            allFindings().stream()
                .noneMatch(finding -> finding.subject().nodes().equals(List.of(it.node()))))
        .filter(it ->
            topology().unreached().contains(it.node())
                || Outage.ofTable().stream()
                    .anyMatch(outage ->
                        known.ledger.is(AttemptId.of(it.cell(outage)), Ledger.State.PASSED)))
        .toList();
  }

  /** Returns the test cases that have failed without any fault; an empty name is the command. */
  public List<String> flaky() {
    return known.trust.conclusions().flaky();
  }

  /** Returns true if the user's tests are not run side by side, because they may collide. */
  public boolean runsTestsAlone() {
    return known.layout.hasTests() && known.safety.answer() == ParallelSafety.Answer.NO;
  }

  /** Returns the tally of an attempt, which has failed if it has a finding to itself. */
  public Optional<Tally> tally(AttemptId key) {
    return known.ledger.tally(key).map(it -> known.findings.blames(key) ? it.failed() : it);
  }

  public List<Tally> tallies() {
    return known.ledger.all().stream().flatMap(it -> tally(it.attempt()).stream()).toList();
  }

  /**
   * Returns the questions about failed tests, the trials that were given up, and the suspicions
   * that a busy machine could not time.
   */
  public List<Doubt> doubts() {
    List<Doubt> all = new ArrayList<>(known.oddities.doubts());
    tallies().stream()
        .filter(it -> it.isDoubt() && !known.findings.suspects(it.attempt()))
        .forEach(it ->
            it.outcome().ifPresent(run -> all.add(new Doubt(Optional.of(it.attempt()), run))));
    known.baseline.supervisorDoubt().ifPresent(it -> all.add(new Doubt(Optional.empty(), it)));
    return all;
  }

  /** Returns the cells of the table, row by row. */
  public List<Cell> cells() {
    List<Cell> cells = new ArrayList<>();
    for (Service service : known.layout.targets()) {
      Outage.ofTable().stream()
          .filter(outage -> plan.hasCell(service, outage))
          .forEach(outage -> cells.add(cell(service, outage)));
    }
    return cells;
  }

  private Cell cell(Service service, Outage outage) {
    Optional<Outcome> idle = known.baseline.idle(service, outage);
    List<Cell> all =
        pace().isEmpty()
            ? List.of()
            : plan.covering(service, outage).stream()
                .map(attempt -> cell(service, outage, attempt))
                .filter(cell ->
                    idle.isEmpty() || cell.finding().isPresent() || cell.is(Outcome.Kind.BACK))
                .toList();
    Comparator<Cell> byWeight = Comparator.comparingInt(Cell::weight);
    return all.stream()
        .filter(cell -> cell.twin().isEmpty() && !cell.is(Outcome.Kind.UNTRIED))
        .max(byWeight)
        .or(() -> all.stream().max(byWeight))
        .orElse(
            new Cell(
                service,
                outage,
                idle.orElse(Outcome.UNTRIED),
                Optional.empty(),
                Optional.empty(),
                0,
                false));
  }

  private Cell cell(Service service, Outage outage, Attempt attempt) {
    Optional<Suspicion> finding = known.findings.of(attempt);
    Optional<Tally> tally = known.ledger.tally(attempt.key());
    Outcome outcome =
        finding
            .map(Suspicion::outcome)
            .or(() -> tally.filter(it -> it.isFinal() || it.isDoubt()).flatMap(Tally::outcome))
            .orElse(Outcome.UNTRIED);
    if (outcome.kind() == Outcome.Kind.UNTRIED && !plan.isOwn(attempt)) {
      outcome = Outcome.of(Why.OTHER_SHARD.about(""));
    }
    if (outcome.kind() == Outcome.Kind.BACK
        && attempt.nodes().stream().allMatch(topology()::isUnseen)) {
      outcome = outcome.remarking(Why.UNSEEN.about(service.name()));
    }
    if (outcome.kind() == Outcome.Kind.BACK) {
      // The system came back, but a cell is no better than its worst trial.
      outcome =
          known.oddities.doubts().stream()
              .filter(it -> it.attempt().equals(Optional.of(attempt.key())))
              .min(
                  Comparator.comparing(
                      it -> known.findings.accepts(attempt.key().place(), it.outcome())))
              .map(Doubt::outcome)
              .orElse(outcome);
    }
    List<String> hit = attempt.nodes().size() == 1 ? attempt.nodes() : outcome.run().victims();
    boolean wasTried = outcome.kind() != Outcome.Kind.UNTRIED;
    Optional<Service> twin =
        Optional.of(hit)
            .filter(_ -> wasTried && !hit.isEmpty())
            .map(nodes -> known.layout.service(nodes.getLast()))
            .filter(other -> !other.equals(service));
    long millis = twin.isPresent() ? 0 : tally.map(Tally::spentMillis).orElse(0L);
    return new Cell(
        service,
        outage,
        outcome,
        finding,
        twin,
        millis,
        finding.filter(known.findings::isAccepted).isPresent());
  }

  /** Returns all points that have been seen. */
  public List<PointResults> points() {
    Map<Optional<PointId>, List<Tally>> tallies =
        tallies().stream().collect(Collectors.groupingBy(Tally::point));
    Map<Optional<PointId>, Long> left =
        open().stream().collect(Collectors.groupingBy(Attempt::point, Collectors.counting()));
    return plan.catalog.all().stream()
        .map(it ->
            new PointResults(
                it,
                tallies.getOrDefault(Optional.of(it.key()), List.of()),
                left.getOrDefault(Optional.of(it.key()), 0L)))
        .toList();
  }

  /** Returns true if a fault that this call has chosen has struck at a point. */
  public boolean hasTriedChosenPoint() {
    Selection selection = known.options.selection();
    for (PointResults place : points()) {
      for (Tally tally : place.tallies()) {
        if (tally.state().hasStruck()
            && known.layout.targets().stream()
                .filter(
                    it -> known.baseline.hasRoles() || place.point().nodes().contains(it.node()))
                .anyMatch(it -> selection.includes(it, tally.outage(), place.point().point()))) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the values of {@code --only} for which the table has no cell, and no fault has struck.
   */
  public List<String> unmetValues() {
    Stream<Selection.Strike> ofTable =
        cells().stream()
            .map(it -> new Selection.Strike(it.service(), it.outage(), Optional.empty()));
    return known
        .options
        .selection()
        .unmet(Stream.concat(ofTable, plan.settledAtPoints()).toList(), known.layout.targets());
  }

  /** Returns the cells that the user has left out, but that a trial at a point needed first. */
  public List<Tally> unasked() {
    return tallies().stream()
        .filter(it -> it.isCell() && plan.attempt(it.attempt()).isEmpty())
        .toList();
  }

  /** Returns the dependencies that have points on files, which are not planned. */
  public List<Service> spared() {
    return plan.catalog.all().stream()
        .filter(KnownPoint::isOfFile)
        .flatMap(it -> it.nodes().stream())
        .distinct()
        .filter(plan::sparesFiles)
        .map(known.layout::service)
        .toList();
  }

  /** Returns the services that no fault has struck, neither them nor an equal replica. */
  public List<Service> untriedServices() {
    Set<String> tried = new HashSet<>();
    cells().stream().filter(Cell::hasMetFault).forEach(cell -> tried.add(cell.service().node()));
    points().stream()
        .filter(PointResults::wasTried)
        .forEach(it -> tried.addAll(it.point().nodes()));
    storms().stream()
        .filter(it -> tally(it.key()).filter(run -> run.state().hasStruck()).isPresent())
        .forEach(it -> tried.addAll(it.nodes()));
    return known.layout.services().stream().filter(it -> !tried.contains(it.node())).toList();
  }

  /** Returns the outages that have struck nowhere. */
  public List<Outage> untriedOutages() {
    Set<Outage> untried = EnumSet.allOf(Outage.class);
    cells().stream().filter(Cell::hasMetFault).map(Cell::outage).forEach(untried::remove);
    points().stream()
        .flatMap(place -> place.tallies().stream())
        .filter(it -> it.state().hasStruck())
        .map(Tally::outage)
        .forEach(untried::remove);
    return List.copyOf(untried);
  }
}
