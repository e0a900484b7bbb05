package io.mq.ctl.search.words;

import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns what the trials of a search have shown into findings: one for each bug, and each entry. */
final class Triage {

  /** What has gone wrong at one place. */
  private record Item(FindingKey key, Outcome outcome, Optional<Suspicion> suspicion) {

    boolean covers(Item other) {
      return (suspicion.isPresent() && other.suspicion.isPresent())
          ? suspicion.get().hasCauseOf(other.suspicion.get())
          : outcome.covers(other.outcome);
    }
  }

  private static final int MAX_FAILURES = 3;

  private final TrialKeys keys;

  private final Layout layout;
  private final List<Item> items = new ArrayList<>();

  final List<Finding> findings;
  final AcceptReview review;

  /**
   * Takes a search.
   *
   * @param cutOff the doubt that there were too many points
   */
  Triage(TrialKeys keys, Progress progress, Optional<Outcome> cutOff) {
    this.keys = keys;

    layout = progress.layout();
    // Wrong answers and exits come before expired limits, and what has shown most before the rest.
    progress.allFindings().stream()
        .sorted(
            Comparator.comparing((Suspicion it) -> !it.isProven())
                .thenComparing(it -> it.outcome().shows(Symptom.Kind::dependsOnTime))
                .thenComparingInt(it -> -it.outcome().signature().size())
                .thenComparing(Suspicion.SIMPLEST_FIRST)
                .thenComparing(it -> !it.subject().isCell())
                .thenComparing(it -> !it.isAtPoint())
                .thenComparing(it -> it.subject().outage()))
        .forEach(it ->
            items.add(
                new Item(
                    keys.key(progress.known().findings.place(it), it.outcome()),
                    it.outcome(),
                    Optional.of(it))));
    for (Tally tally : progress.tallies()) {
      tally
          .outcome()
          .filter(it -> tally.state() == State.FAILED && it.kind() == Outcome.Kind.FAILED)
          .ifPresent(it ->
              items.add(new Item(keys.key(tally.attempt().place(), it), it, Optional.empty())));
    }
    Stream.concat(
            progress.doubts().stream(),
            cutOff.stream().map(it -> new Oddities.Doubt(Optional.empty(), it)))
        .forEach(it -> items.add(new Item(keys.key(it), it.outcome(), Optional.empty())));
    List<List<Item>> groups = new ArrayList<>();
    for (Item item : items) {
      groups.stream()
          .filter(group ->
              group.getFirst().covers(item)
                  && keys.file()
                      .reason(group.getFirst().key())
                      .equals(keys.file().reason(item.key())))
          .findFirst()
          .ifPresentOrElse(
              group -> group.add(item), () -> groups.add(new ArrayList<>(List.of(item))));
    }
    findings = groups.stream().map(this::finding).toList();
    review =
        keys.file().review(findings.stream().map(Finding::keys).toList(), keys.wasTried(progress));
  }

  /** Returns a finding for each place, except for those with these outcomes. */
  List<Finding> apartFrom(List<Outcome> outcomes) {
    return items.stream()
        .filter(it ->
            !outcomes.contains(it.outcome())
                && (it.suspicion().isPresent() || it.outcome().kind() != Outcome.Kind.FAILED))
        .map(it -> finding(List.of(it)))
        .toList();
  }

  /** Returns what one run has shown by itself. */
  Finding of(Outcome outcome) {
    Status status =
        outcome.kind() == Outcome.Kind.BACK
            ? Status.OK
            : outcome.shows(Symptom.Kind::isWrongResult) ? Status.VIOLATION : Status.UNDECIDED;
    return items.stream()
        .filter(it -> it.outcome().equals(outcome))
        .findFirst()
        .map(it -> finding(List.of(it)))
        .orElseGet(() ->
            new Finding(
                code(outcome),
                status,
                OutcomeText.reason(outcome),
                List.of(),
                evidence(outcome, outcome.quote().brief(), Optional.empty(), 0),
                Optional.empty()));
  }

  private Finding finding(List<Item> alike) {
    Item first = alike.getFirst();
    Outcome outcome = first.outcome();
    List<FindingKey> all = alike.stream().map(Item::key).distinct().toList();
    List<String> places = all.stream().map(FindingKey::place).distinct().toList();
    Optional<String> accepted = keys.file().reason(first.key());
    if (accepted.isPresent()) {

      return new Finding(
          code(outcome),
          Status.OK,
          Words.some(places) + ": " + accepted.get() + " (" + OutcomeText.reason(outcome) + ")",
          all,
          evidence(outcome, List.of(), first.suspicion(), places.size() - 1),
          accepted);
    }
    List<String> brief = new ArrayList<>(outcome.quote().brief());
    List<String> failures =
        FindingKey.failures(List.of(first.key())).stream().filter(it -> it.contains(": ")).toList();
    if (failures.size() > 1
        && outcome.symptom().isPresent()
        && !outcome.shows(Symptom.Kind.WRONG_RESULT::equals)) {
      // The headline quotes only one.
      failures.stream().limit(MAX_FAILURES).forEach(it -> brief.add("failure: " + it));
      if (failures.size() > MAX_FAILURES) {
        brief.add(
            "and " + (failures.size() - MAX_FAILURES) + " more failures, which search.json lists");
      }
    }
    return new Finding(
        code(outcome),
        first.suspicion().filter(Suspicion::isProven).isPresent()
            ? Status.VIOLATION
            : Status.UNDECIDED,
        first
            .suspicion()
            .map(it -> reason(it) + (it.isProven() ? "" : " " + whyOpen(it)))
            .orElse(OutcomeText.reason(outcome)),
        all,
        evidence(outcome, brief, first.suspicion(), places.size() - 1),
        accepted);
  }

  private static String reason(Suspicion finding) {
    Proof proof = finding.proof();
    return OutcomeText.reason(finding.outcome())
        + (proof.isShort() && proof.watchedMillis() > 0
            ? " The first cluster was still not back after " + proof.watchedMillis() / 1_000 + "s."
            : "");
  }

  private static String code(Outcome outcome) {
    return outcome.symptom().map(Symptom::code).orElse(outcome.kind().name());
  }

  private Finding.Evidence evidence(
      Outcome outcome, List<String> brief, Optional<Suspicion> finding, int otherTrials) {
    Quote run = outcome.quote();
    String folder = outcome.run().folder();
    if (finding.isEmpty()
        && outcome.kind() != Outcome.Kind.FAILED
        && outcome.kind() != Outcome.Kind.DOUBT) {
      return new Finding.Evidence(brief, run.details(), run.command(), folder);
    }
    List<String> repeat =
        finding
            .map(it -> repeat(it, run.command(), otherTrials))
            .orElse(Repeat.uncounted(run.command()));
    return new Finding.Evidence(brief, run.details(), run.command(), folder, repeat);
  }

  private List<String> repeat(Suspicion finding, String command, int otherTrials) {
    Tries tries = Tries.of(finding);
    return Repeat.ofSearch(
        command,
        layout.name(finding.subject()),
        tries.newClusters(),
        tries.shown() - 1,
        otherTrials);
  }

  /** Returns a sentence with what a finding still lacks to be a violation. */
  private String whyOpen(Suspicion finding) {
    Proof proof = finding.proof();
    if (proof.tries() == 0) {
      return "This is not confirmed, because it has not been tried on a new cluster.";
    }
    if (proof.repeats() == 0) {
      return finding.tries().stream().anyMatch(it -> !it.isEvidence() && it.failure().isPresent())
          ? "A new cluster has failed too, but that does not confirm it, because a busy machine or"
              + " a flaky test could have caused that failure."
          : "It did not show again on " + Words.count(proof.tries(), "new cluster") + ".";
    }
    String again = "The system has also failed on a new cluster, but ";
    if (proof.awaitsLimit()) {
      return again + "no cluster has had the full time to recover.";
    }
    return again
        + (proof.controlMillis() > 0 && finding.mayBeChance()
            ? "a flaky test could also fail that often."
            : "a run without faults has yet to pass, for comparison.");
  }
}
