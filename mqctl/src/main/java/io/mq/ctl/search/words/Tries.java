package io.mq.ctl.search.words;

import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Try;
import java.util.List;
import java.util.function.Predicate;

/**
 * How often a finding has shown, counted from its first trial and its repeats. A repeat with fewer
 * faults counts only if it has shown the finding.
 *
 * @param shown how many of all tries have shown the failure that the finding reports
 * @param repeated the same, without the first trial
 */
record Tries(int newClusters, int shown, int repeated) {
  static Tries of(Suspicion finding) {
    List<Try> runs = finding.tries();
    if (runs.isEmpty() || runs.getFirst().purpose() != Try.Purpose.TRIAL) {
      // An old release has not saved its first trial, so only these two numbers are known.
      Proof proof = finding.proof();
      return new Tries(proof.tries(), proof.repeats() + 1, proof.repeats());
    }
    Predicate<Try> shows = it -> it.shows(finding);
    List<Try> tries =
        runs.stream().filter(shows.or(it -> it.purpose() != Try.Purpose.SHORTENING)).toList();
    return new Tries(
        tries.size() - 1,
        (int) tries.stream().filter(shows).count(),
        (int) tries.stream().skip(1).filter(shows).count());
  }
}
