package io.mq.ctl.chaos.search.judge;

/**
 * What new clusters have shown about a finding.
 *
 * @param tries how often its recipe has run on one
 * @param repeats how many of those have shown it
 * @param testRuns how often the tests ran in all attempts to repeat it
 * @param controlMillis the longest run without faults that has passed since it was first repeated
 * @param calmRuns how often the tests have passed in those runs
 * @param isProven whether it is a violation. Once it is, it stays one
 */
public record Proof(
    int tries, int repeats, int testRuns, long controlMillis, int calmRuns, boolean isProven) {

  static final Proof NONE = new Proof(0, 0, 0, 0, 0, false);

  /** The accepted probability that a flaky test fails in each repeat, and never without faults. */
  private static final double CHANCE = 0.001;

  Proof counting(int newTries, int newRepeats, int moreTestRuns) {
    return new Proof(
        newTries, newRepeats, testRuns + moreTestRuns, controlMillis, calmRuns, isProven);
  }

  Proof controlled(long millis, int runs) {
    return new Proof(
        tries, repeats, testRuns, Math.max(controlMillis, millis), calmRuns + runs, isProven);
  }

  Proof proven() {
    return new Proof(tries, repeats, testRuns, controlMillis, calmRuns, true);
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
