package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** What the runs without faults have shown, and which of them are still needed. */
public final class Baseline {

  /** Long enough for a built-in workload to show that it is served. */
  private static final long SHORT_MILLIS = 1_000;

  private static final long POINTS_MILLIS = 4_000;

  /** Long enough for a server to do its steps of every few seconds twice. */
  private static final long SECOND_MILLIS = 16_000;

  /** Servers like to do their rare work once a minute. */
  public static final long MINUTE_MILLIS = 70_000;

  /**
   * If the tests fail without supervisors too, the user should not have to wait twice to hear it.
   */
  private static final long RETRY_LIMIT_MILLIS = 10_000;

  /**
   * What it knows between two calls.
   *
   * @param pace empty until the load has passed
   * @param nextMillis the length of the next such run; 0 if none is left
   * @param hasRoles whether three or more nodes have elected one of themselves
   * @param ended the nodes that are jobs, and have done their work
   * @param empty the nodes that write nothing to their volumes
   * @param passesOnce whether the tests fail when they run again on the same cluster
   * @param supervisorProblem why no cluster works under supervisors, or empty
   * @param obstacle the run that has failed, and so has ended the search
   * @param badRun a run that has failed under supervisors, although the next one passed
   */
  public record Conclusions(
      Optional<Pace> pace,
      long nextMillis,
      boolean hasRoles,
      List<String> ended,
      List<String> empty,
      Topology topology,
      boolean passesOnce,
      String supervisorProblem,
      Optional<Outcome> obstacle,
      Optional<Outcome> badRun) {

    /** Returns one that knows nothing of the nodes, the tests and the supervisors. */
    public static Conclusions of(Optional<Pace> pace, long nextMillis, Optional<Outcome> obstacle) {
      return new Conclusions(
          pace,
          nextMillis,
          false,
          List.of(),
          List.of(),
          Topology.UNKNOWN,
          false,
          "",
          obstacle,
          Optional.empty());
    }
  }

  private final Layout layout;
  private final Options options;
  private final SortedSet<String> ended;
  private final SortedSet<String> empty;
  private Optional<Pace> pace;
  private long nextMillis;
  private boolean hasRoles;
  private Topology topology;
  private boolean passesOnce;
  private String supervisorProblem;
  private Optional<Outcome> obstacle;

  /** Set from a failure under supervisors until a run without them has shown who is to blame. */
  private Optional<Outcome> supervisedFailure = Optional.empty();

  private Optional<Outcome> badRun;

  /** One bad run may be chance, so each call gives supervisors that have failed another try. */
  private boolean mayRetrySupervisors = true;

  Baseline(Conclusions earlier, Layout layout, Options options) {
    this.layout = layout;
    this.options = options;
    pace = earlier.pace();
    nextMillis = earlier.nextMillis();
    hasRoles = earlier.hasRoles();
    ended = new TreeSet<>(earlier.ended());
    empty = new TreeSet<>(earlier.empty());
    topology = earlier.topology();
    passesOnce = earlier.passesOnce();
    supervisorProblem = earlier.supervisorProblem();
    obstacle = earlier.obstacle();
    badRun = earlier.badRun();
  }

  public Conclusions conclusions() {
    return new Conclusions(
        pace,
        nextMillis,
        hasRoles,
        List.copyOf(ended),
        List.copyOf(empty),
        topology,
        passesOnce,
        supervisorProblem,
        obstacle,
        badRun);
  }

  public Optional<Pace> pace() {
    return pace;
  }

  public Optional<Outcome> obstacle() {
    return obstacle;
  }

  public boolean hasRoles() {
    return hasRoles;
  }

  public Topology topology() {
    return topology;
  }

  void noteNeeded(List<String> nodes) {
    topology = topology.needing(nodes);
  }

  public boolean passesOnce() {
    return passesOnce;
  }

  public boolean hasEnded(String node) {
    return ended.contains(node);
  }

  /**
   * Tests that pass only once run after the fault, so no fault can wait for one of their points.
   */
  public boolean seeksPoints() {
    return !passesOnce && layout.hasPoints() && options.selection().hasPoints();
  }

  public boolean canSupervise() {
    return supervisorProblem.isEmpty() && supervisedFailure.isEmpty();
  }

  /** Returns true if new clusters get supervisors unless a job says otherwise. */
  public boolean prefersSupervisors() {
    return retriesSupervisors()
        || (seeksPoints()
            && canSupervise()
            && layout.targets().stream().anyMatch(Service::hasDisk));
  }

  /** Returns true if the next run without faults shows whether supervisors fail again. */
  public boolean retriesSupervisors() {
    return mayRetrySupervisors && pace.isPresent() && !supervisorProblem.isEmpty();
  }

  /** Returns true if nothing else can be tried before the next run without faults. */
  public boolean isUrgent() {
    return pace.isEmpty() || supervisedFailure.isPresent() || retriesSupervisors();
  }

  public boolean isSecondNext() {
    return nextMillis == SECOND_MILLIS;
  }

  /** Returns the next run without faults, if one is left. */
  public Optional<Task.Script> next() {
    if (!isUrgent() && (nextMillis == 0 || !seeksPoints())) {
      return Optional.empty();
    }
    long firstMillis = seeksPoints() ? POINTS_MILLIS : layout.hasTests() ? 0 : SHORT_MILLIS;
    long limitMillis =
        supervisedFailure.isPresent()
            ? Math.min(RETRY_LIMIT_MILLIS, options.backWithinMillis())
            : 0;
    return Optional.of(
        Task.Script.withoutFaults(
            pace.isEmpty() || retriesSupervisors() ? firstMillis : nextMillis,
            limitMillis,
            seeksPoints()));
  }

  /** Takes a run that has passed. */
  void passed(long millis, Result result, boolean wasSupervised) {
    if (wasSupervised && retriesSupervisors()) {
      supervisorProblem = "";
      mayRetrySupervisors = false;
    }
    if (pace.isEmpty()) {
      pace = Optional.of(Pace.of(result.tests().usualMillis(), options.outageMillis()));
      hasRoles =
          result.sights().hasOneLeader() && layout.hasOneProgram() && layout.targetCount() >= 3;
      empty.addAll(result.sights().empty());
      topology = result.sights().topology();
    }
    topology = topology.plus(result.sights().topology());
    empty.retainAll(result.sights().empty());
    supervisedFailure.ifPresent(failure -> supervisorProblem = failure.quote().headline());
    badRun = badRun.or(() -> supervisedFailure);
    supervisedFailure = Optional.empty();
    // A user who has named a point that comes again and again need not wait for rarer ones.
    boolean hasNamedPoint =
        result.sights().points().stream()
            .anyMatch(it ->
                it.count() > 1
                    && it.lastTime() > result.sights().readyNanos()
                    && options.selection().names(it.point()));
    boolean wantsMinute = seeksPoints() && !hasNamedPoint;
    nextMillis = wantsMinute && millis < MINUTE_MILLIS ? MINUTE_MILLIS : 0;
    if (nextMillis > 0 && millis < SECOND_MILLIS && !layout.hasTests()) {
      nextMillis = SECOND_MILLIS;
    }
  }

  /**
   * Takes a run without faults that has failed. If the tests passed at first, they may only need a
   * new cluster for each of their runs.
   *
   * @return true if that is tried next
   */
  boolean tryEachRunAnew(Result result) {
    boolean fits =
        layout.load() == Layout.Load.TESTS
            && pace.isEmpty()
            && !passesOnce
            && result.tests().usualMillis() > 0
            && result.outcome().shows(Symptom.Kind.KEEPS_FAILING::equals);
    passesOnce |= fits;
    return fits;
  }

  /** A program may not work under a supervisor, which must not cost the trials that need none. */
  void failed(Outcome outcome, boolean wasSupervised) {
    boolean isWorse = outcome.shows(Symptom.Kind::isWrongResult);
    if (wasSupervised && !isWorse && retriesSupervisors()) {
      giveUpSupervisors(outcome.quote().headline());
    } else if (wasSupervised && !isWorse) {
      supervisedFailure = Optional.of(outcome);
    } else {
      obstacle = Optional.of(isWorse ? outcome : supervisedFailure.orElse(outcome));
    }
  }

  void giveUpSupervisors(String problem) {
    mayRetrySupervisors &= !retriesSupervisors();
    supervisorProblem = problem;
  }

  void noteEnded(List<String> nodes) {
    ended.addAll(nodes);
  }

  /** Returns the outcome of a cell that needs no run, or can have none. */
  public Optional<Outcome> idle(Service service, Outage outage) {
    boolean needsDisk = outage.needsDisk();
    if (ended.contains(service.node())) {
      return Optional.of(Outcome.of(Why.JOB_ENDED.about(service.name())));
    }
    if (outage.status().isPresent()
        && topology.withoutHttp().contains(service.node())
        && !options.selection().names(outage)) {
      return Optional.of(Outcome.of(Why.NO_HTTP.about(service.name())));
    }
    if (needsDisk && empty.contains(service.node())) {
      return Optional.of(Outcome.of(Why.NO_DATA.about(service.name())));
    }
    return needsDisk && !supervisorProblem.isEmpty() ? supervisorDoubt() : Optional.empty();
  }

  /** Returns true if files cannot be traced, and the user has left out all that would need it. */
  public boolean doesWithoutSupervisors() {
    return !supervisorProblem.isEmpty()
        && layout.targets().stream().noneMatch(options.selection()::needsDiskOf);
  }

  /** Returns why disk faults are not tried, or else the one bad run, which an OK must not hide. */
  public Optional<Outcome> supervisorDoubt() {
    if (doesWithoutSupervisors()) {
      return Optional.empty();
    }
    Optional<Outcome> doubt =
        supervisorProblem.isEmpty()
            ? badRun.map(it -> it.remarking(Why.BAD_RUN.about("")))
            : Optional.of(Outcome.of(Why.NO_SUPERVISOR.about("")).because(supervisorProblem));
    // Accepted entries quote this line for both.
    return doubt.map(it -> it.signed(List.of("unclear: NO_SUPERVISOR")));
  }
}
