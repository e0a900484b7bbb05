package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The verdict on a run.
 *
 * @param worst the objection that decides it; empty if the run is OK
 * @param failures all that the system has done wrong, even if a doubt outweighs it
 * @param occasion what had been done to the system before the worst failure
 */
public record RunVerdict(
    Optional<Objection> worst, List<Failure> failures, Occasion occasion, Facts facts) {

  /**
   * Judges a run by the worst objection of some rules: a doubt that voids the run, then a failure,
   * then any other doubt. Among failures, it is the one whose {@link Symptom.Kind} comes first.
   */
  public static RunVerdict judge(Facts facts, List<Rule> rules) {
    List<Objection> all = new ArrayList<>();
    rules.forEach(rule -> rule.judge(facts).forEach(all::add));
    List<Failure> failures =
        all.stream().filter(Failure.class::isInstance).map(Failure.class::cast).distinct().toList();
    if (!failures.isEmpty()) {
      facts.evidence().last(Course.Distortion.class).map(Doubt.Distorted::new).ifPresent(all::add);
    }
    Optional<Objection> worst =
        all.stream()
            .filter(Doubt.Voiding.class::isInstance)
            .findFirst()
            .or(() -> failures.stream().min(Comparator.comparing(Failure::kind)))
            .or(() -> all.stream().findFirst());
    Occasion occasion =
        worst.orElse(null) instanceof Failure failure
            ? Occasion.of(facts, failure)
            : Occasion.Plain.UNKNOWN;
    return new RunVerdict(worst, failures, occasion, facts);
  }

  /** Judges the same run again, without some of the usual rules. */
  public RunVerdict without(Rule... rules) {
    return judge(facts, Rules.ALL.stream().filter(each -> !List.of(rules).contains(each)).toList());
  }

  /**
   * Returns the same verdict with a cause, which its headline then names.
   *
   * @param needed some of its {@link #earlierFaults}, without which another run has passed
   */
  public RunVerdict needing(List<FaultSpan> needed) {
    return needed.isEmpty()
        ? this
        : new RunVerdict(worst, failures, new Occasion.Needed(needed), facts);
  }

  /** Returns the faults that had begun before its violation was certain; none if it has none. */
  public List<FaultSpan> earlierFaults() {
    return failure().map(it -> facts.spansUntil(facts.provenNanos(it))).orElse(List.of());
  }

  /** Returns what went wrong; present for a violation, and only then. */
  public Optional<Failure> failure() {
    return worst.filter(Failure.class::isInstance).map(Failure.class::cast);
  }

  /** Returns what its violation looks like to a search; empty for other verdicts. */
  public Optional<Symptom> symptom() {
    return failure().map(it -> Symptom.of(it, facts));
  }

  public Status status() {
    if (worst.isEmpty()) {
      return Status.OK;
    }
    return failure().isPresent() ? Status.VIOLATION : Status.UNDECIDED;
  }

  /** Returns the {@code code} of its finding, which programs and accepted entries rely on. */
  public String code() {
    return switch (worst.orElse(null)) {
      case null -> Status.OK.name();
      case Doubt it -> it.code();
      case Failure it -> Symptom.of(it, facts).code();
    };
  }

  /** Returns the history, with the result of its check. */
  public HistoryVerdict history() {
    return facts.history();
  }

  /** Returns the kinds of everything that was wrong, such as {@code LOST}. */
  public List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    history().report().violations().forEach(each -> kinds.add(history().kindOf(each)));
    failures.forEach(each -> each.listedAs().ifPresent(kind -> kinds.add(kind.name())));
    return kinds.stream().distinct().toList();
  }

  /** Returns the user's tests and assertions that have failed. */
  public List<String> failedTests() {
    return facts.isOfTests()
        ? history().report().violations().stream().map(Violation::topic).toList()
        : List.of();
  }
}
