package io.mq.shared.check;

/** The result of checking a history. */
public sealed interface Verdict {

  /**
   * No violation was found.
   *
   * @param promise what was proven, such as {@code all linearizable}
   */
  record Ok(int operations, String promise) implements Verdict {}

  /** At least one promise was broken. This is the violation with the smallest evidence. */
  record Violated(Violation violation) implements Verdict {}

  /** No violation was found, but not enough was checked. */
  record Undecided(Sentence why) implements Verdict {

    /** Takes a reason that names no node. */
    public Undecided(String why) {
      this(Sentence.data(why));
    }
  }

  /** Returns OK, VIOLATION or UNDECIDED. */
  default String name() {
    return switch (this) {
      case Ok _ -> "OK";
      case Violated _ -> "VIOLATION";
      case Undecided _ -> "UNDECIDED";
    };
  }

  /** Returns one sentence for people. */
  default String reason() {
    return switch (this) {
      case Ok(int operations, String promise) -> operations + " operations, " + promise;
      case Violated(Violation violation) ->
          violation.kind() + " in " + violation.place() + ": " + violation.explanation();
      case Undecided(Sentence why) -> why.toString();
    };
  }

  /** Returns the name and the reason. */
  default String line() {
    return name() + " " + reason();
  }
}
