package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.os.point.StableText;
import io.mq.shared.check.Violation;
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

  /** Leaves room for the frame that follows a long message. */
  private static final int MAX_CAUSE_CHARS = 400;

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

  public String code() {
    return kind == Kind.WRONG_RESULT ? cause : kind.name();
  }

  /** Returns the symptom of a failure, without a clause. */
  static Symptom of(Failure failure, Facts facts) {
    return switch (failure) {
      case Failure.WrongAnswer(Violation it, _) -> {
        String kind = facts.history().kindOf(it);
        yield of(failure, kind, kind.replace('_', ' '), Optional.empty());
      }
      case Failure.Breached _, Failure.BrokenRule _, Failure.Stalled _, Failure.NoProgress _ -> {
        String kind = failure.listedAs().orElseThrow().name();
        yield of(failure, kind, kind.replace('_', ' '), Optional.empty());
      }
      case Failure.LoggedBug(BugLine it) ->
          of(failure, it.pattern(), "LOGS A BUG", Optional.of(it.node()));
      case Failure.Exited(Exit it, _) -> {
        String name = facts.names().name(it.node());
        yield of(
            failure,
            StableText.of(name + " " + it.cause().orElse(""), MAX_CAUSE_CHARS),
            name + " EXITS",
            Optional.of(it.node()));
      }
      case Failure.NotReady(_, MissingNode it, _) -> {
        String name = facts.names().name(it.node());
        yield of(failure, StableText.of(name), "NOT BACK", Optional.of(it.node()));
      }
      case Failure.NotBack _, Failure.NoNodeStarts _ ->
          of(failure, "", "NOT BACK", Optional.empty());
      case Failure.OfTest it -> {
        // What the last of many runs happened to print is no part of the cause.
        String quote = it.keepsFailing() ? "" : it.quote().orElse("");
        yield of(
            failure,
            StableText.of(it.violation().topic() + " " + quote, MAX_CAUSE_CHARS),
            TestSymptom.label(it.kind()),
            Optional.empty());
      }
    };
  }

  private static Symptom of(Failure failure, String cause, String label, Optional<String> node) {
    boolean isAtStart = failure instanceof Failure.Exited it && it.isAtStart();
    return new Symptom(
        failure.kind(), cause, label, "", node, failure.nanos() / 1_000_000, isAtStart);
  }

  /** Returns the same symptom with the words that a search saves beside it. */
  public Symptom saying(String words) {
    return new Symptom(kind, cause, label, words, node, millis, isAtStart);
  }
}
