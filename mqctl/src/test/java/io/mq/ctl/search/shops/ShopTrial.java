package io.mq.ctl.search.shops;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.tests.JudgedRuns;
import io.mq.ctl.chaos.drive.tests.LateWork;
import io.mq.ctl.chaos.drive.tests.Recovered;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.ctl.search.shops.Shop.Looks;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** A chaos run of a shop in virtual time. It leaves a folder, which the real code judges. */
public final class ShopTrial {

  private static final long START_MILLIS = 1_000_000;
  private static final long LIMIT_MILLIS = 60_000;
  private static final long CONVERGE_MILLIS = 10_000;

  /** What the tests have seen of the planted bug, from the least to the most. */
  public enum Sighting {
    NONE,
    /** They gave up on a spoilt order so soon that a sound shop might just have been late. */
    HASTY,
    CLEAR
  }

  /**
   * One fault.
   *
   * @param atMillis when it begins, after the first request of a run; or else {@link #AT_PAYMENT}
   *     or {@link #AT_DOWNLOAD}
   */
  public record Fault(String victim, Outage outage, long atMillis, long forMillis) {
    public static final long AT_PAYMENT = -1;
    public static final long AT_DOWNLOAD = -2;

    /** No GET that a test repeats leads to a payment, so only this reset can strike again. */
    boolean isResetAtDownload() {
      return outage == Outage.RESET && atMillis == AT_DOWNLOAD;
    }
  }

  private final JudgedRuns judged;

  /** Why its runs have failed, in their own words. */
  public final Set<String> messages = new TreeSet<>();

  private final Shop shop;
  private final Looks looks;
  private final boolean awaitsReturn;
  private final boolean isTrusted;
  private final History.Header header;
  private final List<HistoryEvent> events = new ArrayList<>();
  private final List<FaultOutcome> outcomes = new ArrayList<>();
  private final Map<Integer, LongFunction<KeptRequests.Reply>> reads = new HashMap<>();
  private final HistoryRecorder recorder;
  private LateWork lateWork = new LateWork();
  private Sighting sighting = Sighting.NONE;
  private long now = START_MILLIS;
  private long nanos;
  private TestEnd last = TestEnd.PASSED;
  private boolean isDecided;

  public ShopTrial(
      Shop shop, Looks looks, Map<String, String> options, Map<String, Baseline> baselines) {
    this.shop = shop;
    this.looks = looks;
    awaitsReturn = options.containsKey(TestsWorkload.BACK_WITHIN);
    isTrusted = options.containsKey(TestsWorkload.FRAGILE);
    judged = new JudgedRuns(options, baselines);
    header = History.Header.of(TestsWorkload.NAME, 1).with(options);
    recorder = new HistoryRecorder(events::add);
    if (baselines.isEmpty()) {
      run(Services.healthy(shop), Phase.BEFORE, List.of());
      isDecided = last != TestEnd.PASSED;
    } else {
      now += 60_000; // The time of a run is the id of its order.
    }
    if (!isDecided) {
      record(Phase.DURING, now, List.of()); // It would only repeat that pass.
    }
  }

  /** Runs the tests during a fault, and then until they pass or the limit ends. */
  public ShopTrial suffer(Fault fault) {
    if (isDecided) {
      return this;
    }
    boolean isAtPoint = fault.atMillis() < 0;
    long from = isAtPoint ? Services.NEVER : now + shop.suite().startMillis() + fault.atMillis();
    Services services =
        new Services(
            shop,
            fault.victim(),
            fault.outage(),
            from,
            fault.forMillis(),
            fault.atMillis() == Fault.AT_PAYMENT);
    services.breakDownload(fault.atMillis() == Fault.AT_DOWNLOAD);
    String kind = fault.outage().word();
    long op = recorder.beginFault(nanos(now), kind, "began", fault.victim());
    outcomes.add(
        new FaultOutcome(
            nanos,
            kind,
            op,
            List.of(fault.victim()),
            "",
            Optional.empty(),
            List.of(),
            "",
            Optional.empty()));
    do {
      run(services, Phase.DURING, List.of(fault));
      isDecided = last == TestEnd.FAILED && (isTrusted || !awaitsReturn);
    } while (now < services.toMillis() && services.fromMillis() != Services.NEVER && !isDecided);
    recorder.endFault(nanos(now), op, kind, "ended", fault.victim());
    if (services.fromMillis() == Services.NEVER) {
      return this; // The tests made no payment.
    }
    now = Math.max(now, services.upMillis());
    long limit = services.toMillis() + (awaitsReturn ? LIMIT_MILLIS : CONVERGE_MILLIS);
    for (boolean goesOn = !isDecided; goesOn; ) {
      boolean isLast = now >= limit;
      run(services, Phase.AFTER, List.of(fault));
      boolean mayPassYet =
          last == TestEnd.FAILED ? awaitsReturn && !isTrusted : last.isUnavailable();
      goesOn = mayPassYet && !isLast;
      isDecided = !goesOn && last != TestEnd.PASSED;
      now += Math.max(500, (now - services.toMillis()) / 2);
      sighting = isLast && last != TestEnd.PASSED && isBroken() ? Sighting.CLEAR : sighting;
    }
    if (!isDecided) {
      findLostWork(recovered(services, fault, limit));
    } else if (isTrusted && last == TestEnd.FAILED) {
      judged.findLateWork(
          lateWork,
          recovered(services, fault, limit),
          () -> runAside(services),
          question -> fault.isResetAtDownload() && services.holdsIfDownloadBreaks(question));
    }
    return this;
  }

  private SuiteRun runAside(Services services) {
    SuiteRun run = new SuiteRun(shop, looks, services, now);
    now = run.doneMillis() + 100;
    reads.putAll(run.reads);
    return run;
  }

  /** Lets it know what the other trials of its search have found out. */
  public ShopTrial sharing(LateWork shared) {
    lateWork = shared;
    return this;
  }

  /** Runs the tests once more, as after a wait for lost work. */
  public ShopTrial runAgainAfter(long millis) {
    now += millis;
    run(Services.healthy(shop), Phase.AFTER, List.of());
    return this;
  }

  private Recovered recovered(Services services, Fault fault, long limit) {
    return new Recovered() {
      @Override
      public KeptRequests.Reply repeat(String node, int request) {
        return reads.get(request).apply(now);
      }

      @Override
      public boolean pause() {
        now += 5_000;
        return now < limit;
      }

      @Override
      public boolean passes() {
        run(services, Phase.AFTER, List.of(fault));
        return last == TestEnd.PASSED;
      }
    };
  }

  private void findLostWork(Recovered recovered) {
    judged
        .findLostWork(recovered)
        .ifPresent(output -> {
          last = TestEnd.LOST;
          isDecided = true;
          record(Phase.AFTER, now, output);
        });
  }

  private long nanos(long millis) {
    nanos = Math.max(nanos + 1, (millis - START_MILLIS) * 1_000_000);
    return nanos;
  }

  private boolean isBroken() {
    return shop.bug() == Shop.Bug.STAYS_BROKEN;
  }

  private void run(Services services, Phase phase, List<Fault> faults) {
    SuiteRun run = new SuiteRun(shop, looks, services, now);
    // The next run begins as if the report had taken no time, so that all looks meet equal faults.
    now = run.doneMillis() + 100;

    List<io.mq.ctl.chaos.events.tests.Outage> outages =
        faults.stream()
            .filter(_ -> services.fromMillis() <= run.toMillis())
            .map(fault ->
                new io.mq.ctl.chaos.events.tests.Outage(
                    List.of(fault.victim()),
                    services.fromMillis(),
                    services.toMillis() > run.toMillis() ? Long.MAX_VALUE : services.toMillis(),
                    fault.outage() != Outage.OVERLOADED,
                    fault.outage().status().orElse(0)))
            .toList();
    last = judged.judge(run, phase, outages);
    record(phase, run.fromMillis, run.output);
    reads.putAll(run.reads);
    if (run.exitCode() != 0) {
      messages.addAll(run.output);
    }
    if (run.hasSeenBug && sighting != Sighting.CLEAR) {
      sighting = run.wasHasty ? Sighting.HASTY : Sighting.CLEAR;
    }
  }

  private void record(Phase phase, long fromMillis, List<String> output) {
    long op =
        recorder.invoke(nanos(fromMillis), "c1", TestsWorkload.TEST.f(), "test", phase.word());
    if (last == TestEnd.PASSED) {
      recorder.ok(nanos(now), op, null, null, 0);
    } else {
      recorder.fail(nanos(now), op, null, 0, last.error("exit code 1", output));
    }
  }

  /** Writes its history and its evidence, and lets the rules judge them. */
  public RunResult judge(Path path, List<Cued.FaultBegun> begun, List<Cued.FaultMissed> missed)
      throws IOException {
    RunFolder folder = new RunFolder(path);
    for (Path old : List.of(folder.evidence(), folder.history())) {
      Files.deleteIfExists(old);
    }
    try (HistoryWriter history =
            new HistoryWriter(Files.newOutputStream(folder.history()), header);
        EvidenceLog log = new EvidenceLog(folder)) {
      events.forEach(history);
      log.add(
          new Course.Plan(
              0,
              1,
              1_000,
              outcomes.stream().map(FaultOutcome::name).toList(),
              false,
              1,
              0,
              Optional.empty()));
      begun.stream().limit(outcomes.size()).forEach(log::add);
      missed.forEach(log::add);
      outcomes.forEach(log::add);
      log.add(new Recovery.Healed(nanos, new Recovery(0, true, Optional.empty(), false)));
      log.add(new Course.Drain(nanos, 0, ""));
      judged.report(nanos, log);
      log.add(new Course.End(nanos, 0));
    }
    return new RunResult(
        folder,
        RunResult.judge(folder).verdict(),
        Optional.empty(),
        Optional.empty(),
        Map.of("command", "repeat"));
  }

  public Sighting sighting() {
    return sighting;
  }
}
