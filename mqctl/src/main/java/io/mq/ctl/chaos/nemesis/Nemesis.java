package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Injected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.trigger.Condition;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Carries out a schedule. One thread injects and clears faults one after the other, so a slow fault
 * delays the next one.
 */
public final class Nemesis {

  private static final long POLL_MILLIS = 5;
  private static final long RETRY_MILLIS = 1_000;

  /** After a fault, answers may be slow for so long because of it. */
  private static final long CALM_MILLIS = 3_000;

  /**
   * The outcome of a planned fault.
   *
   * @param victims the nodes that confirmed it; empty if it had no effect
   * @param problem why it had no effect, if that is known; else empty
   * @param nanos when it began
   * @param evidence the traffic that a network fault has affected; empty if that is not counted
   * @param behind the nodes that may not have caught up after a restart when it stopped others
   * @param op its number in the history; -1 if it is not there
   * @param escape why a victim kept serving although it was stopped or paused; else empty
   */
  public record Result(
      PlannedFault plan,
      List<NodeId> victims,
      String problem,
      long nanos,
      Optional<FaultEvidence> evidence,
      List<NodeId> behind,
      long op,
      String escape) {

    public Result(PlannedFault plan, List<NodeId> victims, String problem) {
      this(plan, victims, problem, 0, Optional.empty(), List.of(), -1, "");
    }

    /** Returns true if the fault has touched anything, even if some traffic escaped it. */
    public boolean hasActed() {
      return !victims.isEmpty()
          && evidence.map(FaultEvidence::hasActed).orElse(true)
          && escape.isEmpty();
    }

    public boolean hadEffect() {
      return hasActed() && doubt().isEmpty();
    }

    /** Returns why traffic or a server may have escaped the fault, if something suggests that. */
    public Optional<String> doubt() {
      return Optional.of(evidence.map(FaultEvidence::doubt).orElse(escape))
          .filter(doubt -> !doubt.isEmpty());
    }

    /** Returns a text such as {@code isolate of n1 at 7012.00 ms}. */
    public String name() {
      return plan.name() + " of " + names(victims) + " at " + Operation.millis(nanos);
    }

    /** Returns a text such as {@code held back 12 messages}, for network faults. */
    public Optional<String> traffic() {
      return evidence.map(known -> plan.kind().evidence().verb() + " " + known.describe());
    }
  }

  private record Active(
      PlannedFault plan,
      Injected injected,
      long op,
      long endMillis,
      boolean isRetry,
      long beganNanos,
      List<NodeId> behind) {}

  private static final Comparator<Active> QUORUM_LAST =
      Comparator.comparing(active -> active.injected().needsQuorum());

  private final Schedule schedule;
  private final Target target;
  private final RunClock clock;
  private final HistoryRecorder recorder;
  private final Predicate<Condition> conditions;
  private final Consumer<String> log;
  private final List<PlannedFault> waiting;
  private final List<Active> active = new ArrayList<>();
  private final List<Result> results = new ArrayList<>();

  /** Why servers escaped the faults that stopped them, by the number of the fault. */
  private final Map<Long, String> escapes = new HashMap<>();

  /**
   * Creates a nemesis; {@link #run} starts it.
   *
   * @param conditions tests whether a condition holds now
   * @param log receives a line for each fault that begins or ends
   */
  public Nemesis(
      Schedule schedule,
      Target target,
      RunClock clock,
      HistoryRecorder recorder,
      Predicate<Condition> conditions,
      Consumer<String> log) {
    this.schedule = schedule;
    this.target = target;
    this.clock = clock;
    this.recorder = recorder;
    this.conditions = conditions;
    this.log = log;
    this.waiting = new ArrayList<>(schedule.faults());
    waiting.sort(Comparator.comparingLong(PlannedFault::atMillis));
  }

  /**
   * Runs until the end of the schedule, or after the last fault until nothing has been acknowledged
   * for a while. Faults that are still active then remain so.
   *
   * @param stallMillis the length of that while
   * @throws InterruptedException if interrupted
   */
  public void run(long stallMillis) throws InterruptedException {
    try (StarvationMeter meter = StarvationMeter.start()) {
      run(stallMillis, () -> false, meter);
    }
  }

  /** Runs until the end of the schedule, or until more faults would show nothing. */
  public void runUntil(BooleanSupplier isOver) throws InterruptedException {
    try (StarvationMeter meter = StarvationMeter.start()) {
      run(Long.MAX_VALUE, isOver, meter);
    }
  }

  private void run(long stallMillis, BooleanSupplier isOver, StarvationMeter meter)
      throws InterruptedException {
    RunClock scheduleClock = RunClock.startNow();
    long quietSinceMillis = 0;
    long lostBefore = 0;
    long disturbedMillis = 0;
    while (scheduleClock.millis() < schedule.durationMillis()) {
      if (isOver.getAsBoolean()) {
        return;
      }
      disturbedMillis = active.isEmpty() ? disturbedMillis : clock.millis();
      target.load().adapt(clock.millis() - disturbedMillis > CALM_MILLIS);
      long servedMillis = target.load().counts().lastDoneNanos() / 1_000_000;
      if (Math.max(disturbedMillis, servedMillis) > quietSinceMillis) {
        quietSinceMillis = Math.max(disturbedMillis, servedMillis);
        lostBefore = meter.lostMillis();
      }
      long quietMillis = clock.millis() - quietSinceMillis - (meter.lostMillis() - lostBefore);
      if (waiting.isEmpty() && quietMillis > stallMillis) {
        log.accept("nothing is acknowledged, although no fault is active; ending the run");
        return;
      }
      clearExpired();
      target.catchUp().poll();
      injectDue(scheduleClock);
      Thread.sleep(POLL_MILLIS);
    }
    injectDue(scheduleClock); // On a busy machine the time may have passed before the last faults.
  }

  /** Clears all active faults. */
  public void clearAll() {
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

  /** Returns the outcome of each fault that has ended. */
  public List<Result> results() {
    return List.copyOf(results);
  }

  private void clearExpired() {
    List<Active> expired = new ArrayList<>(active);
    expired.removeIf(each -> clock.millis() < each.endMillis());
    expired.sort(QUORUM_LAST);
    for (Active each : expired) {
      active.remove(each);
      try {
        each.injected().clear().run();
        recordEnd(each, "");
      } catch (ClusterException e) {
        if (!each.isRetry()) {
          log.accept("cannot clear " + each.plan().name() + " yet: " + e.getMessage());
        }
        long retryMillis = clock.millis() + RETRY_MILLIS;
        active.add(
            new Active(
                each.plan(),
                each.injected(),
                each.op(),
                retryMillis,
                true,
                each.beganNanos(),
                each.behind()));
      }
    }
  }

  private void injectDue(RunClock scheduleClock) throws InterruptedException {
    for (PlannedFault plan : List.copyOf(waiting)) {
      boolean due =
          scheduleClock.millis() >= plan.atMillis()
              && plan.trigger().map(trigger -> conditions.test(trigger.condition())).orElse(true)
              && (plan.trigger().isEmpty() || scheduleClock.millis() < schedule.durationMillis())
              && (target.mayStopNodes() || !plan.kind().has(Impact.RESTARTS));
      if (due) {
        waiting.remove(plan);
        inject(plan);
        // Checks here because clients of the cluster may have swallowed the exception.
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        clearExpired();
      }
    }
  }

  private void inject(PlannedFault plan) {
    long beganNanos = clock.nanos();
    List<NodeId> behind =
        plan.kind().has(Impact.RESTARTS) ? target.catchUp().unconfirmed() : List.of();
    try {
      Injected injected = plan.inject(target);
      String nodes = names(injected.victims());
      if (injected.victims().isEmpty()) {
        log.accept(plan.describe() + " had no effect");
        results.add(new Result(plan, List.of(), ""));
        return;
      }
      long op = recorder.beginFault(beganNanos, plan.name(), injected.detail(), nodes);
      target.takeEscape().ifPresent(escape -> escapes.put(op, escape));
      log.accept(plan.name() + ": " + nodes + " " + injected.detail());
      // Counts from now: on a busy machine, injecting can take as long as the fault should last.
      active.add(
          new Active(
              plan, injected, op, clock.millis() + plan.forMillis(), false, beganNanos, behind));
    } catch (ClusterException e) {
      log.accept(plan.describe() + " failed: " + e.getMessage());
      results.add(new Result(plan, List.of(), e.getMessage()));
    }
  }

  private void recordEnd(Active ended, String problem) {
    PlannedFault plan = ended.plan();
    String nodes = names(ended.injected().victims());
    target.takeEscape().ifPresent(escape -> escapes.putIfAbsent(ended.op(), escape));
    Result result =
        new Result(
            plan,
            ended.injected().hasActed().getAsBoolean() ? ended.injected().victims() : List.of(),
            "",
            ended.beganNanos(),
            ended.injected().evidence().get(),
            ended.behind(),
            ended.op(),
            escapes.getOrDefault(ended.op(), ""));
    String end = "ended" + problem + result.traffic().map(text -> "; it " + text).orElse("");
    recorder.endFault(clock.nanos(), ended.op(), plan.name(), end, nodes);
    if (plan.forMillis() > 0 || !problem.isEmpty()) {
      log.accept(plan.name() + " of " + nodes + " " + end);
    }
    results.add(result);
  }

  public static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
  }
}
