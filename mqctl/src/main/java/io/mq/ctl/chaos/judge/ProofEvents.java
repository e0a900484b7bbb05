package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Story.Event;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Violation;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds the events that show what was wrong in a run. A story never leaves out any of them. */
record ProofEvents(RunVerdict verdict, Facts facts) {
  private static final int TEST_LINES = 3;

  List<Event> all() {
    List<Event> events = new ArrayList<>(facts.isOfTests() ? tests() : operations());
    if (verdict.status() != Status.OK) {
      events.addAll(breaches());
      for (BugLine it : facts.evidence().all(BugLine.class)) {
        events.add(new Story.Logged(it.time(), it.node(), List.of(it.line()), List.of()));
      }
      for (Cued.Standstill it : facts.evidence().all(Cued.Standstill.class)) {
        events.add(new Story.StoodStill(it.since(), it));
        events.add(new Story.StoodStill(it.time(), it));
      }
      events.addAll(nodes());
    }
    return events;
  }

  private List<Event> operations() {
    Optional<Violation> found = facts.history().worst();
    if (found.isEmpty()) {
      return List.of();
    }
    Violation worst = found.get();
    Scene scene = Scene.of(worst, facts.history().history());
    Set<Operation> shown =
        new LinkedHashSet<>(Violation.shown(worst.operations(), worst.subHistory()));
    shown.addAll(List.of(scene.lastSeen(), scene.last()));
    // No single transaction of a cycle is the wrong one, nor is one of too many failed requests.
    boolean hasCulprit =
        worst.cycle().isEmpty()
            && !worst.kind().equals(Availability.UNAVAILABLE)
            && verdict.status() == Status.VIOLATION;
    return shown.stream()
        .<Event>map(
            it -> new Story.Answered(it.endNanos(), it, hasCulprit && it.equals(scene.last())))
        .toList();
  }

  private List<Event> tests() {
    List<Operation> failed =
        facts.operations().stream()
            .filter(it -> TestsWorkload.TEST.is(it) && it.outcome() == Operation.Outcome.FAIL)
            .toList();
    Set<Operation> shown =
        new LinkedHashSet<>(facts.history().worst().map(Violation::operations).orElse(List.of()));
    // A test that failed on good answers may be a bug, whatever the verdict on the run is.
    facts.evidence().all(SeenFailure.class).stream()
        .filter(it -> it.sign().isAnswered() && shown.isEmpty())
        .flatMap(odd ->
            failed.stream()
                .filter(it ->
                    TestSymptom.quote(it, facts).filter(odd.quote()::equals).isPresent()
                        || output(it).stream().anyMatch(line -> line.contains(odd.quote()))))
        .findFirst()
        .ifPresent(shown::add);
    if (shown.isEmpty() && verdict.status() == Status.UNDECIDED) {
      Object deciding = facts.history().report().details().get(TestsWorkload.OUTPUT);
      failed.reversed().stream()
          .filter(it -> TestEnd.output(it).equals(deciding))
          .findFirst()
          .ifPresent(shown::add);
    }
    return shown.stream()
        .<Event>map(it -> new Story.TestEnded(it.endNanos(), it, output(it)))
        .toList();
  }

  private List<String> output(Operation test) {
    List<String> lines = new ArrayList<>(ErrorCause.aroundTest(TestEnd.output(test), TEST_LINES));
    // The message of a case may be in its report only.
    TestSymptom.quote(test, facts)
        .filter(quote ->
            lines.stream()
                .noneMatch(it -> Excerpt.of(it.strip()).contains(ErrorCause.withoutContext(quote))))
        .ifPresent(lines::add);
    return lines;
  }

  private List<Event> breaches() {
    List<Event> events = new ArrayList<>();
    // The notes of a story name any further rules that were broken.
    for (Contradiction first : facts.raft().violations().stream().limit(1).toList()) {
      Stream.concat(first.others().stream(), Stream.of(first.accused()))
          .forEach(it -> events.add(new Story.Reported(it.nanos(), first, it)));
    }
    facts.otherBreaches().forEach(it -> events.add(new Story.Observed(it.time(), it.sentence())));
    return events;
  }

  /** Returns what was observed of the nodes that did not recover. */
  private List<Event> nodes() {
    List<Event> events = new ArrayList<>();
    Set<String> exited = new HashSet<>();
    facts.evidence().all(Exit.class).stream()
        .filter(it -> !it.isRestarted() && exited.add(it.node()))
        .forEach(it -> events.add(new Story.Exited(it.time(), it)));
    // A run ends soon after an exit, so the other nodes have not had their time to recover.
    if (!exited.isEmpty()) {
      return events;
    }
    // A run that has ended early did not wait for its nodes to start.
    Recovery.Healed healed = facts.evidence().last(Recovery.Healed.class).orElse(null);
    if (healed == null || healed.recovery().succeeded()) {
      return events;
    }
    for (MissingNode it : facts.evidence().all(MissingNode.class)) {
      if (!it.isExcused() && !it.isUnreachable()) {
        events.add(
            new Story.Missing(it.time(), it.node(), !it.hasExited(), lastUpNanos(it.node())));
      }
    }
    if (events.isEmpty()) {
      long waited = TimeUnit.MILLISECONDS.toNanos(healed.recovery().millis());
      events.add(new Story.GaveUp(healed.time() + waited, healed.recovery()));
    }
    return events;
  }

  /** Returns the nodes that exited for good, stopped answering, or stayed behind. */
  List<String> unrecovered() {
    Set<String> nodes = new LinkedHashSet<>();
    for (Event event : nodes()) {
      if (event instanceof Story.Exited it) {
        nodes.add(it.exit().node());
      } else if (event instanceof Story.Missing it) {
        nodes.add(it.node());
      } else if (event instanceof Story.GaveUp(_, Recovery failed)) {
        // If the system serves, only the node that its recovery waited for has failed.
        Optional<String> awaited = failed.obstacle().orElseThrow().node();
        nodes.addAll(failed.isServing() ? awaited.stream().toList() : facts.timeline().nodes());
      }
    }
    return List.copyOf(nodes);
  }

  private long lastUpNanos(String node) {
    return facts.events().all().stream()
        .filter(it ->
            it.event() instanceof Polled(NodeStatus status, _)
                && status.id().toString().equals(node)
                && status.condition() == Condition.UP)
        .mapToLong(TimedEvent::nanos)
        .max()
        .orElse(0);
  }
}
