package io.mq.ctl.chaos.judge;

import io.mq.ctl.os.point.StableText;
import java.util.Optional;

/**
 * What a violation looks like, for code that compares runs. Such code decides by {@code kind} and
 * {@code cause}; {@code label} and {@code clause} are for people.
 *
 * @param cause the same for all runs of this kind that fail alike
 * @param label a few words for a table, such as {@code worker EXITS}
 * @param clause continues a sentence such as "After db was killed, "
 * @param node whose log explains it best, if that is known
 * @param millis from the start of the run until it began to show
 * @param isAtStart whether it is the exit of a node that a fault had just restarted
 */
public record Symptom(
    Kind kind,
    String cause,
    String label,
    String clause,
    Optional<String> node,
    long millis,
    boolean isAtStart) {

  public Symptom(
      Kind kind, String cause, String label, String clause, Optional<String> node, long millis) {
    this(kind, cause, label, clause, node, millis, false);
  }

  /** A run with several symptoms has the first of these, which tends to explain the others. */
  public enum Kind {
    ASSERTION,
    /** A node has ended and stayed down. */
    EXIT,
    HANG,
    /** A test that had to pass has got a wrong answer. */
    TEST_FAILS,
    /** The checker of a workload has found an answer that no correct system gives. */
    WRONG_RESULT,
    /** A node was not ready, or the tests got no answer, when the limit ended. */
    NOT_BACK,
    /** The nodes were ready, but the tests still failed on their answers when the limit ended. */
    KEEPS_FAILING,
    /**
     * The tests passed again, but work that one had waited for was not done when the limit ended.
     */
    LOST_WORK,
    UNAVAILABLE,
    STALLED;

    /** Returns true if it is a violation whatever has caused it. */
    public boolean isWrongResult() {
      return this == ASSERTION || this == WRONG_RESULT;
    }

    /** Returns true if it says no more than that the system was not back when its limit ended. */
    public boolean isLateness() {
      return this == NOT_BACK || this == KEEPS_FAILING || this == LOST_WORK;
    }

    /** Returns true if a machine that is too busy can cause it. */
    public boolean dependsOnTime() {
      return !isWrongResult() && this != EXIT && this != TEST_FAILS;
    }
  }

  /** Returns a symptom whose clause tells it from others, apart from numbers and ids. */
  public static Symptom of(
      Kind kind, String label, String clause, Optional<String> node, long nanos) {
    return new Symptom(kind, StableText.of(clause), label, clause, node, nanos / 1_000_000);
  }

  /** Returns the symptom for a kind of violation, such as {@code STALE_READ}. */
  public static Symptom named(Kind kind, String violation, String clause, long nanos) {
    String label = violation.replace('_', ' ');
    return new Symptom(kind, violation, label, clause, Optional.empty(), nanos / 1_000_000);
  }

  public String code() {
    return kind == Kind.WRONG_RESULT ? cause : kind.name();
  }

  /** Returns the same symptom, with the label of another kind of violation. */
  public Symptom labelled(String violation) {
    return new Symptom(kind, cause, violation.replace('_', ' '), clause, node, millis, isAtStart);
  }

  public Symptom atStart(boolean is) {
    return new Symptom(kind, cause, label, clause, node, millis, is);
  }

  public boolean isLike(Symptom other) {
    return kind == other.kind && cause.equals(other.cause);
  }
}
