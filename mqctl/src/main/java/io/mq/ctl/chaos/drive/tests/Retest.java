package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.tests.Template.Command;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.cluster.config.Durations;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs the user's command after a run is over, and leaves nothing in its history or evidence. */
public record Retest(TestPlan plan, Map<String, String> options, TestHost host, long seed) {

  /** No further attempt begins after this time. */
  private static final long PATIENCE_MILLIS = 10_000;

  private static final long RETRY_MILLIS = 500;

  /** An attempt may take so many times as long as usual, beyond the patience. */
  private static final int SLOWDOWN = 3;

  /**
   * Returns true if a single command passes soon, and a condition then holds.
   *
   * @param usualMillis how long a pass takes, if that is known
   */
  public boolean passesSoon(OptionalLong usualMillis, BooleanSupplier condition)
      throws InterruptedException {

    RunClock clock = RunClock.startNow();
    TestRecorder recorder = TestRecorder.discarding();
    Command command = Template.of(plan.command()).last().orElseThrow();
    try (TestRunner runner = runner(usualMillis, recorder)) {
      runner.start();
      // The first attempt of a slow suite may meet the reconnect, and use up all the patience.
      for (int attempt = 1; attempt <= 2 || clock.millis() < PATIENCE_MILLIS; attempt++) {
        if (runner.run("c1", command, Phase.AFTER) == TestEnd.PASSED && condition.getAsBoolean()) {
          return !recorder.hasFailedAssertion();
        }
        Thread.sleep(RETRY_MILLIS);
      }
      return false;
    }
  }

  /**
   * Returns true if the tests fail as they did in a trial, after nothing but being cut off at the
   * same place. The cluster must be new.
   *
   * @param times for how many runs that must last
   */
  public boolean blocksItself(Course.FailedRuns failed, int times, long usualMillis)
      throws IOException, InterruptedException {
    Command command = Template.of(plan.command()).last().orElseThrow();
    // The request that failed may or may not have been carried out.
    List<Integer> places =
        failed.places().stream()
            .flatMap(it -> Stream.of(it.requests(), it.requests() + 1))
            .filter(it -> it > 0)
            .distinct()
            .toList();
    try (TestRunner runner = runner(OptionalLong.of(usualMillis), TestRecorder.discarding())) {
      runner.start();
      for (int place : places) {
        if (!passesSoon(OptionalLong.of(usualMillis), () -> true)) {
          return false;
        }
        host.cutAfter(place);
        var _ = runner.run("c1", command, Phase.DURING);
        host.cutAfter(-1);
        int alike = 0;
        while (runner.run("c1", command, Phase.AFTER) != TestEnd.PASSED
            && runner.judge.failedRuns().manner().equals(failed.manner())) {
          if (++alike == times) {
            return true;
          }
        }
      }
      return false;
    }
  }

  private TestRunner runner(OptionalLong usualMillis, TestRecorder recorder) {
    Map<String, String> hurried = new HashMap<>(options);
    usualMillis.ifPresent(millis ->
        hurried.put(TestPlan.TIMEOUT, Durations.format(PATIENCE_MILLIS + SLOWDOWN * millis)));
    return new TestRunner(plan, hurried, host, recorder, seed);
  }
}
