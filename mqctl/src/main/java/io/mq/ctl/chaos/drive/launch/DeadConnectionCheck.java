package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.tests.Retest;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.watch.Witnesses;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells a system that comes back late from one that never does. It resets the connections that
 * Linux would give up after about 15 minutes, and runs the tests again. The run has been recorded
 * and judged by then, so nothing that happens here can change its verdict.
 */
record DeadConnectionCheck(Trial trial, Site site, RunFolder folder, RunVerdict verdict) {

  /** Returns true if that has brought the system back, which the evidence then says. */
  boolean run(Consumer<String> log) throws IOException, InterruptedException {
    SystemUnderTest system = site.system();
    Facts facts = verdict.facts();
    Map<String, String> options = trial.driver().workload().optionsByName();
    // The commands of a template cannot run again.
    Optional<TestPlan> tests = trial.driver().tests().filter(plan -> plan.template().isEmpty());
    if (tests.isEmpty()
        || system.machines().isEmpty()
        || !options.containsKey(TestsWorkload.BACK_WITHIN)
        || options.containsKey(TestsWorkload.ONCE_AFTER)
        || !hasReachedLimit()) {
      return false;
    }
    List<String> nodes =
        system.nodes().stream()
            .filter(system.machines().get()::resetDeadConnections)
            .map(NodeId::toString)
            .toList();
    if (nodes.isEmpty()) {
      return false;
    }
    log.accept(
        "Reset the dead connections of %s, to see whether the tests pass then."
            .formatted(Wording.of(facts).names(nodes)));
    RunClock clock = RunClock.startNow();
    if (!new Retest(tests.get(), options, site.testHost().orElseThrow(), facts.plan().seed())
        .passesSoon(usualMillis(), () -> Witnesses.missing(system, clock).isEmpty())) {
      return false;
    }
    try (EvidenceLog evidence = new EvidenceLog(folder)) {
      evidence.add(new Course.BackAfterReset(endNanos(), nodes));
    }
    return true;
  }

  /** A test that hangs may also end a run before its limit. */
  private boolean hasReachedLimit() {
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(endNanos() - verdict.facts().clearedNanos());
    return waitedMillis >= trial.limits().patience().recoveryMillis()
        && verdict
            .failure()
            .filter(it -> it.kind() != Symptom.Kind.LOST_WORK)
            .filter(it -> it.kind().isLateness() || it.kind() == Symptom.Kind.HANG)
            .isPresent();
  }

  private long endNanos() {
    return verdict.facts().evidence().last(Course.End.class).orElseThrow().time();
  }

  private OptionalLong usualMillis() {
    return verdict.history().history().operations().stream()
        .filter(TestEnd.PASSED::has)
        .mapToLong(it -> TimeUnit.NANOSECONDS.toMillis(it.endNanos() - it.callNanos()))
        .max();
  }
}
