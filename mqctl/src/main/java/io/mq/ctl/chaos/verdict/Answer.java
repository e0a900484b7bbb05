package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.evidence.ExitWatch.Exit;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.ctl.chaos.verdict.RunVerdict.Summary;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The objection of a rule.
 *
 * @param reason one sentence
 * @param summary the same in parts, for pages
 * @param evidence lines that prove a violation
 * @param hints what else is known about its cause, in lines
 * @param breaches the violations that are not in the history, which the verdict lists even if
 *     another answer wins. The reason is about the first
 * @param symptom present for a violation, and only then
 * @param exit the exit that the reason describes, so that no hint repeats it
 */
public record Answer(
    Weight weight,
    String reason,
    Summary summary,
    List<String> evidence,
    List<String> hints,
    List<Breach> breaches,
    Optional<Symptom> symptom,
    String code,
    Optional<Exit> exit) {

  public Answer(
      Weight weight,
      String reason,
      Summary summary,
      List<String> evidence,
      List<String> hints,
      List<Breach> breaches,
      Optional<Symptom> symptom) {
    this(
        weight,
        reason,
        summary,
        evidence,
        hints,
        breaches,
        symptom,
        weight.name(),
        Optional.empty());
  }

  Answer coded(String other) {
    return new Answer(weight, reason, summary, evidence, hints, breaches, symptom, other, exit);
  }

  Answer about(Optional<Exit> told) {
    return new Answer(weight, reason, summary, evidence, hints, breaches, symptom, code, told);
  }

  /** Checks that a violation has its symptom. */
  public Answer {
    if (symptom.isPresent() != (weight == Weight.VIOLATION)) {
      throw new IllegalArgumentException("an answer of weight " + weight + " with " + symptom);
    }
  }

  /** How much an answer weighs, from least to most. */
  public enum Weight {
    /** The run has shown too little for OK. */
    DOUBT,
    /** The system has done something wrong. */
    VIOLATION,
    /** The outcome may be mqctl's own doing, so not even a violation counts. */
    VOID
  }

  /** Returns the answer that a run has shown too little. */
  public static Answer doubt(String reason) {
    return undecided(Weight.DOUBT, reason);
  }

  /** Returns the answer that nothing in a run can be trusted. */
  public static Answer voided(String reason) {
    return undecided(Weight.VOID, reason);
  }

  private static Answer undecided(Weight weight, String reason) {
    Summary summary = new Summary("This run proves nothing.", reason);
    return new Answer(weight, reason, summary, List.of(), List.of(), List.of(), Optional.empty());
  }

  /** Returns the answer that the history has a violation. */
  public static Answer violation(
      String reason, Summary summary, List<String> evidence, List<String> hints, Symptom symptom) {
    return new Answer(
        Weight.VIOLATION, reason, summary, evidence, hints, List.of(), Optional.of(symptom));
  }

  /** Returns the answer that there were breaches; at least one. */
  public static Answer breached(List<Breach> breaches, List<String> evidence) {
    Breach first = breaches.getFirst();
    String words = first.kind().name().replace('_', ' ');
    String title = words.charAt(0) + words.substring(1).toLowerCase(Locale.ROOT) + ".";
    Symptom.Kind kind =
        first.kind() == InvariantChecker.Kind.STALLED
            ? Symptom.Kind.STALLED
            : Symptom.Kind.WRONG_RESULT;
    Symptom symptom = Symptom.named(kind, first.kind().name(), first.describe(), first.time());
    return new Answer(
        Weight.VIOLATION,
        first.describe(),
        new Summary(title, ""),
        evidence,
        List.of(),
        breaches,
        Optional.of(symptom));
  }
}
