package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Agenda.Item;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.watch.ExitWatch;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultInjected;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.faults.AimedFault;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Injected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.trigger.Condition;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.Sentence;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Carries out a schedule. One thread injects and clears faults one after the other, so a slow fault
 * delays the next one.
 */
public final class Nemesis {

  private static final long POLL_MILLIS = 5;
  private static final long IDLE_POLL_MILLIS = 50;
  private static final long RETRY_MILLIS = 1_000;
  private static final long STATUS_MILLIS = 50;

  /** Is asked every few milliseconds whether the schedule should end early. */
  public interface Ending {

    /**
     * Returns true if more faults or more time would show nothing.
     *
     * @param disturbedMillis the latest time of the run at which a fault was active; 0 if none was
     * @param hasFaultsLeft whether some faults have not begun yet
     */
    boolean isDue(long disturbedMillis, boolean hasFaultsLeft);
  }

  /**
   * When a fault was active, on the clock of the run.
   *
   * @param victims empty while it is being injected
   * @param toNanos {@link Long#MAX_VALUE} while it lasts
   */
  public record Span(FaultKind kind, List<NodeId> victims, long fromNanos, long toNanos) {}

  private record Armed(Item item, AimedFault fault, long sinceMillis) {}

  /**
   * A fault that has been injected and not cleared yet.
   *
   * @param wereAllStarting whether its victims were all still starting
   */
  private record Active(
      Item item,
      Optional<AimedFault> aimed,
      Injected injected,
      long op,
      long endMillis,
      boolean isRetry,
      long beganNanos,
      List<NodeId> behind,
      boolean wereAllStarting) {

    PlannedFault plan() {
      return item.plan;
    }

    Active retriedAt(long millis) {
      return new Active(
          item, aimed, injected, op, millis, true, beganNanos, behind, wereAllStarting);
    }
  }

  /** A change of the members can only be undone while the cluster has a leader. */
  private static final Comparator<Active> QUORUM_LAST =
      Comparator.comparing(it -> it.plan().needs(Need.WIPE) || it.plan().needs(Need.MEMBERS));

  private final Schedule schedule;
  private final Target target;
  private final RunClock clock;
  private final HistoryRecorder recorder;
  private final EvidenceLog evidence;
  private final ExitWatch exits;
  private final Predicate<Condition> conditions;
  private final BooleanSupplier hasProof;
  private final Consumer<String> log;
  private final Agenda agenda;
  private final List<Armed> armed = new ArrayList<>();
  private final List<Active> active = new ArrayList<>();
  private final List<FaultOutcome> results = new ArrayList<>();

  /** Why servers escaped the faults that stopped them, by the number of the fault. */
  private final Map<Long, String> escapes = new HashMap<>();

  /** By their beginnings. Other threads read them. */
  private final Map<Long, Span> spans = new ConcurrentHashMap<>();

  private long nextStatusMillis;
  private long comebackMillis;
  final Sights sights = new Sights();
  private volatile boolean hasStandstill;

  /** Present if the latest fault at a point was a reset. */
  private Optional<ResetAgain> lastReset = Optional.empty();

  /** The latest time of the run at which a fault was active; 0 if none was. */
  private long disturbedMillis;

  /**
   * Creates a nemesis; {@link #run} starts it.
   *
   * @param conditions tests whether a condition holds now
   * @param hasProof whether a violation is already proven, which ends the schedule
   * @param log receives a line for each fault that begins or ends
   */
  public Nemesis(
      Schedule schedule,
      Target target,
      RunClock clock,
      HistoryRecorder recorder,
      EvidenceLog evidence,
      ExitWatch exits,
      Predicate<Condition> conditions,
      BooleanSupplier hasProof,
      Consumer<String> log) {
    this.schedule = schedule;
    this.target = target;
    this.clock = clock;
    this.recorder = recorder;
    this.evidence = evidence;
    this.exits = exits;
    this.conditions = conditions;
    this.hasProof = hasProof;
    this.log = log;
    this.agenda = new Agenda(schedule.faults());
  }

  /**
   * Runs until the end of the schedule, or an earlier one. Active faults then remain so.
   *
   * @param hasServed tests whether a request or test has succeeded since some nanosecond of the run
   */
  public void run(Ending ending, LongPredicate hasServed) throws InterruptedException {
    follow(ending, hasServed);
    endWaiting();
  }

  /** Returns true if the schedule has no fault, and ends within a time. */
  public boolean isIdleWithin(long millis) {
    return schedule.faults().isEmpty() && schedule.durationMillis() <= millis;
  }

  private void follow(Ending ending, LongPredicate hasServed) throws InterruptedException {
    target.system().endStartUp();
    RunClock scheduleClock = RunClock.startNow();
    agenda.start(clock.millis());
    while (scheduleClock.millis() < schedule.durationMillis()) {
      disturbedMillis = active.isEmpty() ? disturbedMillis : clock.millis();
      exits.pollIfDue(this::mayEnd);
      boolean isStuck = agenda.awaitsService();
      boolean hasFaultsLeft = !armed.isEmpty() || (!agenda.waiting().isEmpty() && !isStuck);
      if (hasLostNode()
          || hasProof.getAsBoolean()
          || (isStuck && !exits.down().isEmpty())
          || isOver()
          || ending.isDue(disturbedMillis, hasFaultsLeft)) {
        return;
      }
      clearExpired();
      target.catchUp().poll();
      strike(false);
      injectDue(scheduleClock, hasServed);
      Thread.sleep(isNothingImminent() ? IDLE_POLL_MILLIS : POLL_MILLIS);
    }
    // On a busy machine the time may have passed before the last faults.
    injectDue(scheduleClock, hasServed);
  }

  /** Returns true if no fault can begin or end soon, as for most of a single outage. */
  private boolean isNothingImminent() {
    long soonMillis = clock.millis() + IDLE_POLL_MILLIS;
    return armed.isEmpty()
        && agenda.waiting().isEmpty()
        && active.stream().allMatch(it -> it.aimed().isEmpty() && it.endMillis() > soonMillis);
  }

  private boolean isOver() {
    return (schedule.lingerMillis().isPresent() || schedule.end().isPresent())
        && agenda.hasLingered(schedule.lingerMillis().orElse(0), clock.millis())
        && schedule.end().map(this::holds).orElse(true);
  }

  private boolean holds(Trigger trigger) {
    return conditions.test(trigger.condition());
  }

  /** Gives up the faults that still wait, so that none holds a node while no one looks after it. */
  private void endWaiting() {
    strike(true);
    for (Item item : agenda.waiting()) {
      if (item.isCued()) {
        miss(item, false, "never began, because the run ended first");
      }
    }
  }

  private boolean mayEnd(NodeId node) {
    return active.stream()
        .filter(each -> each.injected().victims().contains(node))
        .map(each -> each.plan().kind())
        .anyMatch(kind -> kind.has(Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS));
  }

  /**
   * Returns true if a node is down for good, which decides the run. One whose files a fault has
   * changed may refuse to start, and the run then shows what the others are worth.
   */
  private boolean hasLostNode() {
    return exits.down().stream()
        .anyMatch(node ->
            results.stream()
                .filter(fault -> fault.has(Impact.DROPS_UNSYNCED, Impact.DAMAGES))
                .noneMatch(fault -> fault.victims().contains(node.toString())));
  }

  /** Clears all active faults. */
  public void clearAll() {
    endWaiting();
    active.sort(QUORUM_LAST);
    while (!active.isEmpty()) {
      Active last = active.removeFirst();
      try {
        last.injected().clear().run();
        recordEnd(last, "");
      } catch (ClusterException e) {
        recordEnd(last, ", but clearing it failed: " + e.getMessage());
      }
    }
  }

  /** Returns true if a server has kept serving although it was stopped or paused. */
  public boolean hasEscape() {
    return !escapes.isEmpty();
  }

  /** Returns the faults that have begun. Thread-safe. */
  public List<Span> spans() {
    return List.copyOf(spans.values());
  }

  /**
   * See {@link ResetAgain#confirms}. Returns false unless the latest fault at a point was a reset.
   */
  public boolean holdsUnderLastReset(BooleanSupplier question) throws InterruptedException {
    return lastReset.isPresent() && lastReset.get().confirms(question);
  }

  /** Returns the outcome of each fault that has ended. */
  public List<FaultOutcome> results() {
    return List.copyOf(results);
  }

  private void clearExpired() {
    List<Active> expired = new ArrayList<>(active);
    expired.removeIf(
        each -> clock.millis() < each.endMillis() && (each.isRetry() || !endsEarly(each)));
    expired.sort(QUORUM_LAST);
    for (Active each : expired) {
      if (each.aimed().isPresent()) {
        // Such a fault is short, and its node may have given up since the last look.
        exits.pollNow(this::mayEnd);
      }
      active.remove(each);
      try {
        each.injected().clear().run();
        recordEnd(each, "");
      } catch (ClusterException e) {
        if (!each.isRetry()) {
          log.accept("cannot clear " + each.plan().name() + " yet: " + e.getMessage());
        }
        active.add(each.retriedAt(clock.millis() + RETRY_MILLIS));
      }
    }
  }

  private boolean endsEarly(Active fault) {
    return fault.item().isCalledOff
        || fault.aimed().filter(it -> it.hasRunItsCourse(clock.millis())).isPresent()
        || fault.plan().cue().until().filter(this::holds).isPresent();
  }

  private void injectDue(RunClock scheduleClock, LongPredicate hasServed)
      throws InterruptedException {
    for (Item item : agenda.waiting()) {
      PlannedFault plan = item.plan;
      boolean isInTime = scheduleClock.millis() < schedule.durationMillis();
      boolean due =
          scheduleClock.millis() >= plan.atMillis()
              && agenda.isDue(item, clock.millis(), millis -> isServing(hasServed, millis))
              && plan.trigger().map(this::holds).orElse(true)
              && ((plan.trigger().isEmpty() && !item.isCued()) || isInTime)
              && (target.mayStopNodes() || !plan.kind().has(Impact.RESTARTS));
      if (due && !hasProof.getAsBoolean()) {
        begin(item);
        // Checks here because clients of the cluster may have swallowed the exception.
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        // A fault that waits for the recovery must be armed before its node starts again.
        if (agenda.waiting().stream().noneMatch(next -> next.index > item.index && next.isCued())) {
          clearExpired();
        }
      }
    }
  }

  private boolean isServing(LongPredicate hasServed, long sinceMillis) {
    if (clock.millis() < nextStatusMillis
        || !hasServed.test(TimeUnit.MILLISECONDS.toNanos(sinceMillis + 1))) {
      return false;
    }
    boolean areUp = target.starting().isEmpty();
    nextStatusMillis = areUp ? 0 : clock.millis() + STATUS_MILLIS;
    return areUp;
  }

  /** Begins a fault of a storm. */
  Item beginStep(PlannedFault plan) {
    Item item = Item.ofStorm(plan);
    inject(item, Optional.empty(), "", () -> plan.inject(target));
    return item;
  }

  void note(Cued.StormStep step) {
    evidence.add(step);
    log.accept(step.describe());
  }

  /** Records a request of a storm. Thread-safe. */
  void note(Sentence request) {
    evidence.add(new Cued.StormRequest(clock.nanos(), request));
    log.accept(target.system().names().render(request));
  }

  void note(Cued.Standstill standstill) {
    evidence.add(standstill);
    hasStandstill = true;
  }

  /** Counts a situation for the storm that is running. Thread-safe. */
  public void see(Sight sight) {
    sights.add(sight);
  }

  /** Returns true if a storm has seen a connected majority make no progress. Thread-safe. */
  public boolean hasStandstill() {
    return hasStandstill;
  }

  /** Says how long the user lets the system take to come back, which makes storms more patient. */
  public void setComebackMillis(long millis) {
    comebackMillis = millis;
  }

  /** Returns true if a fault of the schedule is at work beside those of a storm. */
  boolean hasFaultBesideStorm() {
    return !armed.isEmpty()
        || active.stream().anyMatch(it -> it.item().index >= 0)
        || results.stream().anyMatch(it -> it.has(Impact.DAMAGES));
  }

  long comebackMillis() {
    return comebackMillis;
  }

  /** Ends the faults that are due while a storm waits. Returns false if the run is decided. */
  boolean attend() {
    exits.pollIfDue(this::mayEnd);
    clearExpired();
    return exits.down().isEmpty() && !hasEscape() && !hasProof.getAsBoolean();
  }

  private void playStorm(Item item) throws InterruptedException {
    long nanos = clock.nanos();
    List<String> nodes = NodeNames.ids(target.all());
    agenda.begun(item, target.all(), clock.millis());
    evidence.add(
        new Cued.FaultBegun(
            nanos, nanos, item.index, item.plan.name(), nodes, "", Optional.empty()));
    Cued.Stormed storm =
        Storm.play(
            item.plan.lasting(Math.min(item.plan.forMillis(), schedule.durationMillis())),
            this,
            target,
            clock);
    // The faults of a storm come and go while the loop of the schedule stands still.
    disturbedMillis = clock.millis();
    evidence.add(storm);
    log.accept(storm.describe());
    add(
        new FaultOutcome(
            nanos,
            item.plan.name(),
            -1,
            storm.reached() > 0 ? nodes : List.of(),
            "",
            Optional.empty(),
            List.of(),
            "",
            Optional.empty()));
    agenda.ended(item, clock.millis());
  }

  private void begin(Item item) throws InterruptedException {
    Optional<PlannedFault> plan = agenda.resolve(item, target.all());
    if (plan.isEmpty()) {
      miss(item, false, "never began, because the faults above it left it no node");
    } else if (StormFault.of(item.plan).isPresent() && target.hasLoad()) {
      playStorm(item);
    } else if (item.plan.cue().aim().isEmpty()) {
      inject(item, Optional.empty(), "", () -> plan.get().inject(target));
    } else {
      try {
        armed.add(new Armed(item, AimedFault.arm(plan.get(), target), clock.millis()));
        item.state = Agenda.State.ARMED;
      } catch (ClusterException e) {
        miss(item, false, "could not be armed: " + e.getMessage());
      }
    }
  }

  /** Injects the faults whose points have come, and gives up those that have waited too long. */
  private void strike(boolean isLastCall) {
    for (Armed each : List.copyOf(armed)) {
      OptionalLong within = each.item().plan.cue().aim().orElseThrow().withinMillis();
      long waitedMillis = clock.millis() - Math.max(each.sinceMillis(), disturbedMillis);
      if (each.fault().strike().isEmpty()
          && !isLastCall
          && waitedMillis < within.orElse(Long.MAX_VALUE)
          && !(within.isPresent() && stayDown(each.fault().nodes()))) {
        continue;
      }
      armed.remove(each);
      try {
        Optional<Trap.Strike> strike = each.fault().strike().or(each.fault()::giveUp);
        if (strike.isEmpty()) {
          miss(each.item(), true, "never struck, because the point did not come");
        } else {
          lastReset =
              Optional.of(new ResetAgain(each.item().plan.on(strike.get().node()), target))
                  .filter(_ -> each.fault().isReset());
          inject(
              each.item(),
              Optional.of(each.fault()),
              strike.get().point(),
              () -> each.fault().inject(strike.get()));
        }
      } catch (ClusterException e) {
        miss(each.item(), false, "never struck: " + e.getMessage());
      }
    }
  }

  /** Returns true if all these nodes have ended by themselves, and no fault will start them. */
  private boolean stayDown(List<NodeId> nodes) {
    return exits.down().containsAll(nodes)
        && active.isEmpty()
        && agenda.waiting().stream().allMatch(Item::isCued)
        && target.system().stopped().containsAll(nodes);
  }

  private void miss(Item item, boolean wasArmed, String why) {
    PlannedFault plan = item.plan;
    String reason =
        "%s of %s%s %s"
            .formatted(
                plan.name(),
                target.selectors(plan),
                plan.cue().aim().map(aim -> before(aim.point().text())).orElse(""),
                why);
    agenda.ended(item, clock.millis());
    evidence.add(new Cued.FaultMissed(clock.nanos(), item.index, wasArmed, reason));
    log.accept(reason);
  }

  private static String before(String point) {
    return point.isEmpty() ? "" : " before \"" + point + '"';
  }

  private void inject(
      Item item, Optional<AimedFault> aimed, String point, Supplier<Injected> injection) {
    PlannedFault plan = item.plan;
    exits.pollNow(this::mayEnd);
    exits.noteFault();
    // A fault at a point of the recovery is meant for a node that does not serve yet.
    Set<NodeId> starting = aimed.isPresent() ? Set.of() : target.starting();
    long beganNanos = clock.nanos();
    List<NodeId> behind =
        plan.kind().has(Impact.RESTARTS) ? target.catchUp().unconfirmed() : List.of();
    spans.put(beganNanos, new Span(plan.kind(), List.of(), beganNanos, Long.MAX_VALUE));
    try {
      Injected injected = injection.get();
      spans.put(beganNanos, new Span(plan.kind(), injected.victims(), beganNanos, Long.MAX_VALUE));
      String nodes = NodeNames.join(" ", injected.victims());
      if (injected.victims().isEmpty()) {
        log.accept(plan.describe(target.selectors(plan)) + " had no effect");
        fail(item, beganNanos, "");
        return;
      }
      String detail = injected.details().describe() + before(point);
      long op = recorder.beginFault(beganNanos, plan.name(), detail, nodes);
      evidence.add(
          new FaultInjected(
              beganNanos,
              op,
              plan.name(),
              NodeNames.ids(injected.victims()),
              injected.details(),
              point));
      boolean isEarly = starting.containsAll(injected.victims());
      target.takeEscape().ifPresent(escape -> escapes.put(op, escape));
      String named = injected.details().describe(target.system().names()::name) + before(point);
      log.accept(plan.name() + ": " + target.names(injected.victims()) + " " + named);
      agenda.begun(item, injected.victims(), clock.millis());
      if (item.isCued()) {
        evidence.add(
            new Cued.FaultBegun(
                beganNanos,
                clock.nanos(),
                item.index,
                plan.name(),
                NodeNames.ids(injected.victims()),
                point,
                point.isEmpty() ? near(injected.victims()) : Optional.empty()));
      }
      // Counts from now: on a busy machine, injecting can take as long as the fault should last.
      long endMillis = clock.millis() + plan.forMillis();
      active.add(
          new Active(item, aimed, injected, op, endMillis, false, beganNanos, behind, isEarly));
    } catch (ClusterException e) {
      log.accept(plan.describe(target.selectors(plan)) + " failed: " + e.getMessage());
      fail(item, beganNanos, e.getMessage());
    }
  }

  private Optional<List<String>> near(List<NodeId> victims) {
    return target.system().points().map(points -> points.latest(NodeNames.ids(victims)));
  }

  private void fail(Item item, long beganNanos, String problem) {
    add(FaultOutcome.missed(beganNanos, item.plan.name(), problem));
    if (item.isCued()) {
      miss(item, false, ("had no effect. " + problem).strip());
    }
    agenda.ended(item, clock.millis());
  }

  private void recordEnd(Active ended, String problem) {
    PlannedFault plan = ended.plan();
    agenda.ended(ended.item(), clock.millis());
    if (ended.aimed().filter(fault -> !fault.wasExact()).isPresent()) {
      miss(ended.item(), false, "struck late, because mqctl did not get to run");
    }
    String nodes = NodeNames.join(" ", ended.injected().victims());
    String names = target.names(ended.injected().victims());
    target.takeEscape().ifPresent(escape -> escapes.putIfAbsent(ended.op(), escape));
    Optional<FaultEvidence> traffic = ended.injected().evidence().get();
    long endNanos = clock.nanos();
    boolean wasEarly = ended.wereAllStarting() && traffic.isEmpty();
    FaultOutcome result =
        new FaultOutcome(
            ended.beganNanos(),
            plan.name(),
            ended.op(),
            ended.injected().hasActed().getAsBoolean()
                ? NodeNames.ids(ended.injected().victims())
                : List.of(),
            wasEarly ? names + " did not serve yet after a restart" : "",
            traffic,
            NodeNames.ids(ended.behind()),
            escapes.getOrDefault(ended.op(), ""),
            Optional.of(endNanos));
    ended.item().hasActed = result.hasActed();
    String end =
        "ended" + problem + result.describeTraffic().map(text -> "; it " + text).orElse("");
    recorder.endFault(endNanos, ended.op(), plan.name(), end, nodes);
    if (plan.forMillis() > 0 || !problem.isEmpty()) {
      log.accept(plan.name() + " of " + names + " " + end);
    }
    add(result);
  }

  private void add(FaultOutcome outcome) {
    spans.computeIfPresent(
        outcome.time(),
        (_, span) -> new Span(span.kind(), span.victims(), span.fromNanos(), clock.nanos()));
    results.add(outcome);
    evidence.add(outcome);
  }
}
