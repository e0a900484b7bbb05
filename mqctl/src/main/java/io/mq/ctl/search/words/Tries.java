package io.mq.ctl.search.words;

import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.search.judge.Journal;
import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * How often a finding has shown, counted from the runs that were made for it.
 *
 * @param all its first trial and its repeats, apart from those in {@code shortenings}
 * @param shown how many of those have shown the failure that the finding reports
 * @param repeated the same, without the first trial
 * @param otherFailures the label of each of those that has failed in another way
 * @param shortenings the repeats with fewer faults that have not shown it
 * @param wasStarved whether mqctl was short of processor time in the first trial
 */
record Tries(
    int all,
    int shown,
    int repeated,
    List<String> otherFailures,
    int shortenings,
    boolean wasStarved) {
  static Tries of(Suspicion finding, Journal journal) {
    List<Journal.Entry> runs = journal.of(finding.id());
    if (runs.isEmpty() || runs.getFirst().purpose() != Journal.Purpose.TRIAL) {
      // The journal lacks its first trial, so only these two numbers are known.
      Proof proof = finding.proof();
      return new Tries(
          proof.tries() + 1, proof.repeats() + 1, proof.repeats(), List.of(), 0, false);
    }
    String label = OutcomeText.label(finding.outcome());
    Predicate<Journal.Entry> shows = it -> it.isEvidence() && it.failure().equals(label);
    List<Journal.Entry> tries =
        runs.stream().filter(shows.or(it -> it.purpose() != Journal.Purpose.SHORTENING)).toList();
    return new Tries(
        tries.size(),
        (int) tries.stream().filter(shows).count(),
        (int) tries.stream().skip(1).filter(shows).count(),
        tries.stream()
            .map(Journal.Entry::failure)
            .filter(it -> !it.isEmpty() && !it.equals(label))
            .toList(),
        runs.size() - tries.size(),
        runs.getFirst().isStarved());
  }

  int newClusters() {
    return all - 1;
  }

  /** Returns the command that repeats it, these counts, and that of the other trials. */
  List<String> lines(String command, String trial, long otherTrials) {
    List<String> lines =
        new ArrayList<>(Repeat.ofSearch(command, trial, all - 1, shown - 1, otherTrials));
    List<String> others = new ArrayList<>();
    if (!otherFailures.isEmpty()) {
      others.add(
          (otherFailures.size() == 1 ? "Another try" : "Other tries")
              + " showed "
              + Excerpt.and(otherFailures.stream().distinct().toList())
              + ".");
    }
    if (shortenings > 0) {
      others.add("It did not show in " + Words.count(shortenings, "run") + " with fewer faults.");
    }
    if (!lines.isEmpty() && !others.isEmpty()) {
      lines.add(lines.removeLast() + " " + String.join(" ", others));
    }
    return lines;
  }
}
