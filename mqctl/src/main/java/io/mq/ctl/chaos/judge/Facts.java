package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.events.SentMessage;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.Violation;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * What a run has recorded: all that a {@link Rule} may know.
 *
 * @param history with the result of the workload's checker
 * @param events of the nodes, from which the timeline is made
 * @param faults the outcome of each fault, in the order of their ends
 * @param spans the faults that have acted, in the order of their beginnings
 * @param messages those between the nodes, if mqctl has carried them
 */
public record Facts(
    HistoryVerdict history,
    Evidence evidence,
    RunEvents events,
    Timeline timeline,
    Course.Plan plan,
    List<FaultOutcome> faults,
    List<FaultSpan> spans,
    DiskFindings disks,
    RaftFindings raft,
    Optional<List<SentMessage>> messages) {

  /** A node that was behind when others were stopped may be the reason for so long. */
  private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Puts the records of a run together. */
  public static Facts of(
      HistoryVerdict history,
      Evidence evidence,
      RunEvents events,
      List<FaultSpan> spans,
      RaftFindings raft,
      Optional<List<SentMessage>> messages) {
    return new Facts(
        history,
        evidence,
        events,
        Timeline.of(events, history.history().faults()),
        evidence.last(Course.Plan.class).orElseThrow(),
        evidence.all(FaultOutcome.class),
        spans,
        DiskFindings.of(evidence),
        raft,
        messages);
  }

  public List<Operation> operations() {
    return history.history().operations();
  }

  /** Returns the runs of the user's tests, except those that were cancelled. */
  public List<Operation> endedTests() {
    return operations().stream()
        .filter(it -> TestsWorkload.TEST.is(it) && !TestEnd.CANCELLED.has(it))
        .toList();
  }

  Map<String, String> options() {
    return history.history().header().options();
  }

  /** Returns the breaches that the run has recorded, except for those that its states show. */
  List<Breach> otherBreaches() {
    List<Breach.Kind> shown =
        raft.violations().stream().map(it -> RaftFindings.kind(it.rule())).toList();
    return evidence.all(Breach.class).stream().filter(it -> !shown.contains(it.kind())).toList();
  }

  /** Returns which rules of Raft were checked; empty if the nodes report too little for any. */
  public Optional<RaftCoverage> raftCoverage() {
    return raft.coverage(evidence);
  }

  /** Returns the names by which users know the nodes. */
  public NodeNames names() {
    return Course.Name.all(evidence.all(Course.Name.class));
  }

  /** Returns the faults that had begun by some time. */
  List<FaultSpan> spansUntil(long nanos) {
    return spans().stream().filter(fault -> fault.fromNanos() <= nanos).toList();
  }

  /**
   * Returns how long the system took to work again after the faults. With the user's tests, that is
   * until they passed again, less the usual time of a run. Empty if they were not seen to do so.
   */
  public Optional<Long> recoveryMillis() {
    Optional<Long> ready = recovery().map(Recovery::millis);
    if (!isOfTests() || ready.isEmpty()) {
      return ready;
    }
    long healed = evidence.last(Recovery.Healed.class).orElseThrow().time();
    Map<Boolean, List<Operation>> byPass =
        endedTests().stream().collect(Collectors.partitioningBy(TestEnd.PASSED::has));
    long failing =
        byPass.get(false).stream().mapToLong(Operation::endNanos).reduce(healed, Math::max);
    return byPass.get(true).stream()
        .filter(it -> it.endNanos() > failing && !TestsWorkload.runsOnce(history.history()))
        .min(Comparator.comparingLong(Operation::endNanos))
        .map(pass -> pass.endNanos() - shortestNanos(byPass.get(true), pass.topic()))
        .map(back -> Math.max(ready.get(), (Math.max(back, failing) - healed) / 1_000_000));
  }

  private static long shortestNanos(List<Operation> passes, String command) {
    return passes.stream()
        .filter(it -> it.topic().equals(command))
        .mapToLong(it -> it.endNanos() - it.callNanos())
        .min()
        .orElseThrow();
  }

  /** Returns when the last fault ended. A node that it had stopped is starting by then. */
  public long clearedNanos() {
    return history.history().faults().stream().mapToLong(FaultEvent::timeNanos).max().orElse(0);
  }

  /** Returns the result of the final reads, if the run got that far. */
  public Optional<Course.Drain> drained() {
    return evidence.last(Course.Drain.class);
  }

  /** Returns true if the user has ended the run early. */
  public boolean wasInterrupted() {
    return evidence.last(Course.Interrupt.class).isPresent();
  }

  /** Returns true if the history is one of the user's own tests. */
  public boolean isOfTests() {
    return TestsWorkload.wrote(history.history());
  }

  /** Counts the faults that had an effect, by kind. */
  public Map<String, Integer> effectiveFaults() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    plan.faults().forEach(name -> counts.putIfAbsent(name, 0));
    faults.forEach(fault -> counts.merge(fault.name(), fault.hadEffect() ? 1 : 0, Integer::sum));
    return counts;
  }

  /** Returns the network faults whose traffic was counted, in the order of their beginnings. */
  public List<FaultOutcome> counted() {
    return faults.stream()
        .filter(fault -> fault.traffic().isPresent())
        .sorted(Comparator.comparingLong(FaultOutcome::time))
        .toList();
  }

  /** Returns true if a server has kept serving although it was stopped or paused. */
  boolean hasEscape() {
    return faults.stream().anyMatch(fault -> !fault.escape().isEmpty());
  }

  /** Returns true if each node answered at the end of the run. */
  public boolean areAllUp() {
    return evidence.all(MissingNode.class).isEmpty();
  }

  /** Returns the result of the last wait for a recovery, if the run got that far. */
  public Optional<Recovery> recovery() {
    return evidence.last(Recovery.Healed.class).map(Recovery.Healed::recovery);
  }

  /** The kinds of request that were acknowledged after the faults, and those that never were. */
  public record PartialService(Set<String> served, Set<String> unserved) {}

  /** Returns what was served after the faults were cleared, if anything was. */
  public Optional<PartialService> partialService() {
    long healed =
        evidence.last(Recovery.Healed.class).map(Recovery.Healed::time).orElse(Long.MAX_VALUE);
    Set<String> served = new TreeSet<>();
    Set<String> unserved = new TreeSet<>();
    operations().stream()
        .filter(each -> each.callNanos() >= healed)
        .forEach(
            each -> (each.outcome() == Operation.Outcome.OK ? served : unserved).add(each.f()));
    unserved.removeAll(served);
    return served.isEmpty() ? Optional.empty() : Optional.of(new PartialService(served, unserved));
  }

  /** Returns the time for coming back as the user wrote it, if the run has such a limit. */
  Optional<String> limit() {
    return Optional.ofNullable(options().get(TestsWorkload.BACK_WITHIN));
  }

  /** Returns when a failure was certain, so that no later fault can have a part in it. */
  long provenNanos(Failure failure) {
    return switch (failure) {
      case Failure.WrongAnswer it -> Scene.of(it.violation(), history.history()).toNanos();
      case Failure.OfTest it -> it.test().endNanos();
      case Failure.NoProgress it -> it.standstill().time();
      case Failure.Breached _, Failure.BrokenRule _, Failure.LoggedBug _, Failure.Exited _ ->
          failure.nanos();
      case Failure.Stalled _, Failure.NoNodeStarts _, Failure.NotReady _, Failure.NotBack _ ->
          Long.MAX_VALUE;
    };
  }

  /**
   * Returns a fault that stopped some nodes shortly before a violation while others were behind.
   */
  public Optional<FaultOutcome> hastyFault(Violation violation) {
    Scene scene = Scene.of(violation, history.history());
    return faults.stream()
        // Stopping the node that is behind takes no further copy of the data away.
        .filter(it -> it.hasActed() && !it.victims().containsAll(it.behind()))
        .filter(
            it -> it.time() <= scene.toNanos() && it.time() >= scene.fromNanos() - AFTERMATH_NANOS)
        .findFirst();
  }

  /** Returns the exits after which a node was still down at the end of the run. */
  public List<Exit> lastingExits() {
    long retry = evidence.last(Course.Retry.class).map(Course.Retry::time).orElse(Long.MIN_VALUE);
    return evidence.all(Exit.class).stream()
        .filter(exit -> !exit.isRestarted() && exit.time() > retry)
        .sorted(Comparator.comparingLong(Exit::time))
        .toList();
  }
}
