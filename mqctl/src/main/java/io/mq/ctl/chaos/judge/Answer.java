package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.words.Headline;
import io.mq.shared.check.Sentence;
import java.util.List;
import java.util.Optional;

/**
 * The objection of a rule.
 *
 * @param doubt one sentence; empty for a violation
 * @param accusation present for a violation, and only then
 * @param evidence lines that prove a violation
 * @param details what else is known about its cause, which its story also tells
 * @param advice what its story does not tell
 * @param breaches the violations that are not in the history, which the verdict lists even if
 *     another answer wins. The headline is about the first
 * @param exit the exit that the headline describes, so that no hint repeats it
 */
public record Answer(
    Weight weight,
    String doubt,
    Optional<Accusation> accusation,
    List<String> evidence,
    List<String> details,
    List<Sentence> advice,
    List<Breach> breaches,
    String code,
    Optional<Exit> exit) {

  /** A violation as people read it, and as a search compares it with others. */
  public record Accusation(Headline headline, Symptom symptom) {}

  /** Checks that a violation has its accusation. */
  public Answer {
    if (accusation.isPresent() != (weight == Weight.VIOLATION)) {
      throw new IllegalArgumentException("an answer of weight " + weight + " with " + accusation);
    }
  }

  Answer coded(String other) {
    return new Answer(weight, doubt, accusation, evidence, details, advice, breaches, other, exit);
  }

  Answer about(Optional<Exit> told) {
    return new Answer(weight, doubt, accusation, evidence, details, advice, breaches, code, told);
  }

  Answer hinting(List<String> newDetails, List<Sentence> newAdvice) {
    return new Answer(
        weight, doubt, accusation, evidence, newDetails, newAdvice, breaches, code, exit);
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
    return new Answer(
        weight,
        reason,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        weight.name(),
        Optional.empty());
  }

  /** Returns the answer that the system has done something wrong. */
  static Answer violation(Accusation accusation, List<String> evidence, List<Breach> breaches) {
    return new Answer(
        Weight.VIOLATION,
        "",
        Optional.of(accusation),
        evidence,
        List.of(),
        List.of(),
        breaches,
        Weight.VIOLATION.name(),
        Optional.empty());
  }
}
