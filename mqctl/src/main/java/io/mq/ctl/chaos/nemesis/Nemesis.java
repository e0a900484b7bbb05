package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.evidence.EvidenceLog;
import io.mq.ctl.chaos.evidence.ExitWatch;
import io.mq.ctl.chaos.evidence.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultKind;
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
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Carries out a schedule. One thread injects and clears faults one after the other, so a slow fault
 * delays the next one.
 */
public final class Nemesis {

  private static final long POLL_MILLIS = 5;
  private static final long RETRY_MILLIS = 1_000;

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
  private final EvidenceLog evidence;
  private final ExitWatch exits;
  private final Predicate<Condition> conditions;
  private final Consumer<String> log;
  private final List<PlannedFault> waiting;
  private final List<Active> active = new ArrayList<>();
  private final List<FaultOutcome> results = new ArrayList<>();

  /** Why servers escaped the faults that stopped them, by the number of the fault. */
  private final Map<Long, String> escapes = new HashMap<>();

  /** By their beginnings. Other threads read them. */
  private final Map<Long, Span> spans = new ConcurrentHashMap<>();

  /** The numbers of the faults whose victims were all still starting. */
  private final Set<Long> early = new HashSet<>();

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
      EvidenceLog evidence,
      ExitWatch exits,
      Predicate<Condition> conditions,
      Consumer<String> log) {
    this.schedule = schedule;
    this.target = target;
    this.clock = clock;
    this.recorder = recorder;
    this.evidence = evidence;
    this.exits = exits;
    this.conditions = conditions;
    this.log = log;
    this.waiting = new ArrayList<>(schedule.faults());
    waiting.sort(Comparator.comparingLong(PlannedFault::atMillis));
  }

  /** Runs until the end of the schedule, or an earlier one. Active faults then remain so. */
  public void run(Ending ending) throws InterruptedException {
    target.system().endStartUp();
    RunClock scheduleClock = RunClock.startNow();
    long disturbedMillis = 0;
    while (scheduleClock.millis() < schedule.durationMillis()) {
      disturbedMillis = active.isEmpty() ? disturbedMillis : clock.millis();
      exits.pollIfDue(this::mayEnd);
      if (hasLostNode() || ending.isDue(disturbedMillis, !waiting.isEmpty())) {
        return;
      }
      clearExpired();
      target.catchUp().poll();
      injectDue(scheduleClock);
      Thread.sleep(POLL_MILLIS);
    }
    injectDue(scheduleClock); // On a busy machine the time may have passed before the last faults.
  }

  private boolean mayEnd(NodeId node) {
    return active.stream()
        .filter(each -> each.injected().victims().contains(node))
        .map(each -> each.plan().kind())
        .anyMatch(kind -> kind.has(Impact.RESTARTS) || kind.has(Impact.RESTARTS_OTHER_PROGRAMS));
  }

  /**
   * Returns true if a node is down for good, which decides the run. One whose files a fault has
   * changed may refuse to start, and the run then shows what the others are worth.
   */
  private boolean hasLostNode() {
    return exits.down().stream()
        .anyMatch(
            node ->
                results.stream()
                    .filter(fault -> fault.has(Impact.DROPS_UNSYNCED, Impact.DAMAGES))
                    .noneMatch(fault -> fault.victims().contains(node.toString())));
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

  /** Returns the faults that have begun. Thread-safe. */
  public List<Span> spans() {
    return List.copyOf(spans.values());
  }

  /** Returns the outcome of each fault that has ended. */
  public List<FaultOutcome> results() {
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
    exits.pollNow(this::mayEnd);
    Set<NodeId> starting = target.starting();
    long beganNanos = clock.nanos();
    List<NodeId> behind =
        plan.kind().has(Impact.RESTARTS) ? target.catchUp().unconfirmed() : List.of();
    spans.put(beganNanos, new Span(plan.kind(), List.of(), beganNanos, Long.MAX_VALUE));
    try {
      Injected injected = plan.inject(target);
      spans.put(beganNanos, new Span(plan.kind(), injected.victims(), beganNanos, Long.MAX_VALUE));
      String nodes = names(injected.victims());
      if (injected.victims().isEmpty()) {
        log.accept(plan.describe() + " had no effect");
        add(FaultOutcome.missed(beganNanos, plan.name(), ""));
        return;
      }
      long op = recorder.beginFault(beganNanos, plan.name(), injected.detail(), nodes);
      if (starting.containsAll(injected.victims())) {
        early.add(op);
      }
      target.takeEscape().ifPresent(escape -> escapes.put(op, escape));
      log.accept(plan.name() + ": " + nodes + " " + injected.detail());
      // Counts from now: on a busy machine, injecting can take as long as the fault should last.
      active.add(
          new Active(
              plan, injected, op, clock.millis() + plan.forMillis(), false, beganNanos, behind));
    } catch (ClusterException e) {
      log.accept(plan.describe() + " failed: " + e.getMessage());
      add(FaultOutcome.missed(beganNanos, plan.name(), e.getMessage()));
    }
  }

  private void recordEnd(Active ended, String problem) {
    PlannedFault plan = ended.plan();
    String nodes = names(ended.injected().victims());
    target.takeEscape().ifPresent(escape -> escapes.putIfAbsent(ended.op(), escape));
    Optional<FaultEvidence> traffic = ended.injected().evidence().get();
    boolean wasEarly = early.remove(ended.op()) && traffic.isEmpty();
    FaultOutcome result =
        new FaultOutcome(
            ended.beganNanos(),
            plan.name(),
            ended.op(),
            ended.injected().hasActed().getAsBoolean()
                ? words(ended.injected().victims())
                : List.of(),
            wasEarly ? nodes + " did not serve yet after a restart" : "",
            traffic,
            words(ended.behind()),
            escapes.getOrDefault(ended.op(), ""));
    String end =
        "ended" + problem + result.describeTraffic().map(text -> "; it " + text).orElse("");
    recorder.endFault(clock.nanos(), ended.op(), plan.name(), end, nodes);
    if (plan.forMillis() > 0 || !problem.isEmpty()) {
      log.accept(plan.name() + " of " + nodes + " " + end);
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

  private static List<String> words(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).toList();
  }

  private static String names(List<NodeId> nodes) {
    return String.join(" ", words(nodes));
  }
}
