package io.mq.ctl.chaos.shops;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.shops.Shop.Looks;
import io.mq.ctl.chaos.tests.Baseline;
import io.mq.ctl.chaos.tests.JudgedRuns;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.ctl.chaos.workload.Workloads;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A chaos run of a shop in virtual time. The real code judges its tests and its history. */
public final class ShopTrial {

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
   * @param atMillis when it begins, after the first request of a run; negative to wait for a
   *     payment
   */
  public record Fault(String victim, Outage outage, long atMillis, long forMillis) {}

  public final JudgedRuns judged;

  /** Why its runs have failed, in their own words. */
  public final Set<String> messages = new TreeSet<>();

  private final Shop shop;
  private final Looks looks;
  private final boolean awaitsReturn;
  private final boolean isTrusted;
  private final HistoryBuilder history;
  private final HistoryRecorder recorder;
  private Sighting sighting = Sighting.NONE;
  private long now = 1_000_000;
  private long ticks;
  private int runs;
  private TestEnd last = TestEnd.PASSED;
  private boolean isDecided;

  public ShopTrial(
      Shop shop, Looks looks, Map<String, String> options, Map<String, Baseline> baselines) {
    this.shop = shop;
    this.looks = looks;
    awaitsReturn = options.containsKey(TestsWorkload.BACK_WITHIN);
    isTrusted = options.containsKey(TestsWorkload.FRAGILE);
    judged = new JudgedRuns(options, baselines);
    history = new HistoryBuilder(History.Header.of(TestsWorkload.NAME, 1).with(options));
    recorder = new HistoryRecorder(history);
    if (baselines.isEmpty()) {
      run(Services.healthy(shop), Phase.BEFORE, List.of());
      isDecided = last != TestEnd.PASSED;
    }
    if (!isDecided) {
      record(Phase.DURING, List.of()); // It would only repeat that pass.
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
        new Services(shop, fault.victim(), fault.outage(), from, fault.forMillis(), isAtPoint);
    String kind = fault.outage().word();
    long op = recorder.beginFault(ticks++, kind, "began", fault.victim());
    do {
      run(services, Phase.DURING, List.of(fault));
      isDecided = last == TestEnd.FAILED && (isTrusted || !awaitsReturn);
    } while (now < services.toMillis() && services.fromMillis() != Services.NEVER && !isDecided);
    recorder.endFault(ticks++, op, kind, "ended", fault.victim());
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
    return this;
  }

  private boolean isBroken() {
    return shop.bug() == Shop.Bug.STAYS_BROKEN;
  }

  private void run(Services services, Phase phase, List<Fault> faults) {
    SuiteRun run = new SuiteRun(shop, looks, services, now);
    // The next run begins as if the report had taken no time, so that all looks meet equal faults.
    now = run.doneMillis() + 100;
    runs++;
    List<io.mq.ctl.chaos.tests.Outage> outages =
        faults.stream()
            .filter(_ -> services.fromMillis() <= run.toMillis())
            .map(
                fault ->
                    new io.mq.ctl.chaos.tests.Outage(
                        List.of(fault.victim()),
                        services.fromMillis(),
                        services.toMillis() > run.toMillis() ? Long.MAX_VALUE : services.toMillis(),
                        fault.outage() != Outage.OVERLOADED,
                        fault.outage().status().orElse(0)))
            .toList();
    last = judged.judge(run, phase, outages);
    record(phase, run.output);
    if (run.exitCode() != 0) {
      messages.addAll(run.output);
    }
    if (run.hasSeenBug && sighting != Sighting.CLEAR) {
      sighting = run.wasHasty ? Sighting.HASTY : Sighting.CLEAR;
    }
  }

  private void record(Phase phase, List<String> output) {
    long op = recorder.invoke(ticks++, "c1", TestsWorkload.TEST.f(), "test", phase.word());
    if (last == TestEnd.PASSED) {
      recorder.ok(ticks++, op, null, null, 0);
    } else {
      recorder.fail(ticks++, op, null, 0, last.error("exit code 1", output));
    }
  }

  public Verdict verdict() {
    return Workloads.check(history.build(), CheckSettings.DEFAULT.withMinimum(1)).verdict();
  }

  public Sighting sighting() {
    return sighting;
  }

  public int runs() {
    return runs;
  }

  /** Returns true if the run has ended at a failure of a case that had to pass. */
  public boolean hasFailedTrustedCase() {
    return isTrusted && last == TestEnd.FAILED;
  }
}
