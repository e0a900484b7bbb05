package io.mq.ctl.chaos.drive.driver;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.nemesis.Nemesis;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.tests.LateWork;
import io.mq.ctl.chaos.drive.tests.TestHost;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.tests.TestRun;
import io.mq.ctl.chaos.drive.trial.Driver;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Runs the user's own tests. */
public final class CommandDriver implements Driver {

  /** One command, or a folder of them. */
  public record Commands(WorkloadPlan workload, TestPlan plan) implements Driver.Plan {

    @Override
    public Optional<TestPlan> tests() {
      return Optional.of(plan);
    }

    @Override
    public boolean usesClientsOfSystem() {
      return false;
    }

    @Override
    public void require(Schedule schedule) {
      for (PlannedFault fault : schedule.faults()) {
        if (fault.kind().has(Impact.CLIENTS) || StormFault.of(fault).isPresent()) {
          throw ClusterException.usage(
              "the fault "
                  + fault.name()
                  + " acts on built-in clients, and not on your own tests.");
        }
      }
    }

    @Override
    public Driver open(Context run) {
      TestHost host = run.site().testHost().orElseThrow();
      return new CommandDriver(
          run, new TestRun(plan, host, workload, run.seed(), run.clock(), run.history()));
    }
  }

  private final Context run;
  private final TestRun tests;
  private final boolean carriesClients;
  private long clearedMillis;
  private LateWork.Reset reset = _ -> false;

  private CommandDriver(Context run, TestRun tests) {
    this.run = run;
    this.tests = tests;
    this.carriesClients = run.site().system().traits().carriesClients();
  }

  @Override
  public boolean prepare() throws InterruptedException {
    // A cluster that has served an earlier trial needs no time to start.
    boolean hasServed = run.site().isShared() && run.trial().system().isTemporary();
    long startMillis = Math.max(PREPARE_MILLIS, run.site().use().startMillis());
    return tests.prepare(
        backWithinMillis()
            .map(limit -> hasServed ? limit : Math.max(startMillis, limit))
            .orElse(PREPARE_MILLIS),
        run.site().use().hasJustPassed());
  }

  @Override
  public void work(Nemesis nemesis) throws InterruptedException {
    reset = nemesis::holdsUnderLastReset;
    tests.watch(() -> nemesis.spans().stream().map(this::outage).toList());
    // A run of a slow suite would long outlast such a schedule, and show no more than the last one.
    if (backWithinMillis().isEmpty() || !nemesis.isIdleWithin(tests.firstRunMillis())) {
      tests.start();
    }
    nemesis.run((_, _) -> tests.isOver(), tests::hasPassedSince);
    tests.stop();
  }

  private Outage outage(Nemesis.Span span) {
    long startMillis = run.clock().start().toEpochMilli();
    FaultKind kind = span.kind();
    return new Outage(
        span.victims().stream().map(NodeId::toString).toList(),
        startMillis + TimeUnit.NANOSECONDS.toMillis(span.fromNanos()),
        span.toNanos() == Long.MAX_VALUE
            ? Long.MAX_VALUE
            : startMillis + TimeUnit.NANOSECONDS.toMillis(span.toNanos()),
        kind.has(Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS, Impact.CLIENT_LINKS)
            || (kind.has(Impact.ALL_LINKS) && carriesClients)
            || kind.needs().contains(Need.PAUSE),
        statusOf(kind));
  }

  private static int statusOf(FaultKind kind) {
    return Stream.of(io.mq.ctl.chaos.faults.Outage.values())
        .filter(it -> it.word().equals(kind.name()))
        .flatMap(it -> it.status().stream())
        .findFirst()
        .orElse(0);
  }

  /** Commands cannot be aimed at one node, so the final test shows whether the system serves. */
  @Override
  public IntPredicate probe() throws InterruptedException {
    clearedMillis = run.clock().millis();

    tests.await();
    return _ -> true;
  }

  @Override
  public void finish(Recovery recovery) throws InterruptedException {
    if (recovery.succeeded()) {
      tests.finish(millisLeft());
      Optional<LateWork> lateWork = run.site().use().lateWork();
      if (lateWork.isPresent()) {
        tests.findLateWork(lateWork.get(), reset, millisLeft(), run.log());
      }
    }
    tests.noteGaps();
    run.evidence()
        .add(new Course.Drain(run.clock().nanos(), 0, "")); // Tests leave nothing to read.
  }

  private long millisLeft() {
    return backWithinMillis()
        .map(limit -> clearedMillis + limit - run.clock().millis())
        .orElseGet(run::convergeMillis);
  }

  private Optional<Long> backWithinMillis() {
    Map<String, String> options = run.trial().driver().workload().optionsByName();
    return options.containsKey(TestsWorkload.BACK_WITHIN)
        ? Optional.of(run.trial().limits().patience().recoveryMillis())
        : Optional.empty();
  }

  @Override
  public String progress() {
    return tests.progress();
  }

  @Override
  public void giveUp() {
    tests.giveUp();
  }

  @Override
  public void cancel() {
    tests.close();
  }

  @Override
  public void close() throws IOException {
    tests.close();
    tests.report(run.evidence());
    tests.keepLog(Files.createDirectories(run.folder().logs()));
  }
}
