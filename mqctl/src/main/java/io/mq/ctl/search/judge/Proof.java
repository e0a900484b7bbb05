package io.mq.ctl.search.judge;

import java.util.Optional;

/**
 * What new clusters have shown about a finding.
 *
 * @param tries how often its recipe has run on one
 * @param repeats how many of those have shown it
 * @param testRuns how often the tests ran in all attempts to repeat it
 * @param controlMillis the longest run without faults that has passed since it was seen
 * @param calmRuns how often the tests have passed in those runs
 * @param isProven whether it is a violation. Once it is, it stays one
 * @param patience absent if all repeats have had the full limit for coming back
 */
public record Proof(
    int tries,
    int repeats,
    int testRuns,
    long controlMillis,
    int calmRuns,
    boolean isProven,
    Optional<Patience> patience) {

  /**
   * How long a system that is not back has been waited for.
   *
   * @param isShort whether all repeats have ended at a shortened limit
   * @param watchedMillis the full limit, once the cluster of the first trial has missed it; else 0
   */
  public record Patience(boolean isShort, long watchedMillis) {}

  static final Proof NONE = new Proof(0, 0, 0, 0, 0, false, Optional.empty());

  /** The accepted probability that a flaky test fails in each repeat, and never without faults. */
  private static final double CHANCE = 0.001;

  Proof counting(int newTries, int newRepeats, int moreTestRuns) {
    return new Proof(
        newTries, newRepeats, testRuns + moreTestRuns, controlMillis, calmRuns, isProven, patience);
  }

  Proof controlled(long millis, int runs) {
    return new Proof(
        tries,
        repeats,
        testRuns,
        Math.max(controlMillis, millis),
        calmRuns + runs,
        isProven,
        patience);
  }

  Proof watched(long millis) {
    return with(new Patience(isShort(), millis));
  }

  Proof shortened(boolean isShort) {
    return isShort == isShort() ? this : with(new Patience(isShort, watchedMillis()));
  }

  private Proof with(Patience other) {
    return new Proof(
        tries, repeats, testRuns, controlMillis, calmRuns, isProven, Optional.of(other));
  }

  public boolean isShort() {
    return patience.filter(Patience::isShort).isPresent();
  }

  public long watchedMillis() {
    return patience.map(Patience::watchedMillis).orElse(0L);
  }

  /** Returns true if no cluster has missed the full limit, although a new one was not back. */
  public boolean awaitsLimit() {
    return isShort() && watchedMillis() == 0;
  }

  Proof proven() {
    return new Proof(tries, repeats, testRuns, controlMillis, calmRuns, true, patience);
  }

  /**
   * Returns how many more runs without faults must pass before chance is ruled out. If the faults
   * did not matter, each failure would be as likely in any run. All of them would then fall into
   * the runs with faults with a probability of at most (testRuns / (testRuns + calmRuns)) ^
   * repeats.
   */
  public long missingCalmRuns() {
    double needed = testRuns * (StrictMath.pow(CHANCE, -1.0 / repeats) - 1);
    return Math.max(0, (long) Math.ceil(needed) - calmRuns);
  }
}
