package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LogEvents.UnmatchedLines;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.shared.check.Sentence;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The rules about the lines that the field {@code fail_on_log} declares to mean a bug. */
final class LogRules {

  private LogRules() {}

  static Optional<Answer> loggedBug(Facts facts) {
    List<BugLine> lines = facts.evidence().all(BugLine.class);
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    BugLine first = lines.getFirst();
    Failure failure = new Failure.LoggedBug(first);
    Symptom symptom =
        new Symptom(
            Symptom.Kind.ASSERTION,
            first.pattern(),
            "LOGS A BUG",
            facts.words().clause(failure),
            Optional.of(first.node()),
            TimeUnit.NANOSECONDS.toMillis(first.time()));
    Headline headline = new Headline(Occasions.until(facts, first.time()), failure, List.of());
    return Optional.of(
        Answer.violation(
            new Answer.Accusation(headline, symptom),
            List.of(first.node() + " | " + first.line()),
            lines.stream().map(LogRules::breach).toList()));
  }

  private static Breach breach(BugLine bug) {
    Sentence explanation =
        Sentence.of("%s logged \"%s\"", Sentence.node(bug.node()), bug.line().replace('"', '\''));
    return new Breach(InvariantChecker.Kind.BUG_LOGGED, explanation, bug.time());
  }

  /** A line that was not compared with the patterns may have shown a bug. */
  static Optional<Answer> unmatchedLines(Facts facts) {
    return facts.evidence().all(UnmatchedLines.class).stream()
        .findFirst()
        .map(LogRules::describe)
        .map(Answer::doubt);
  }

  private static String describe(UnmatchedLines lines) {
    if (lines.pattern().isPresent()) {
      return "the pattern \"%s\" of fail_on_log took too long on a line, so the logs were not checked for it; simplify it, for example by removing a repetition within a repetition"
          .formatted(lines.pattern().get());
    }
    return "not all lines of the logs were checked for fail_on_log"
        + (lines.error().isEmpty()
            ? ", because that took too long; simplify the patterns, or let the nodes log less"
            : ": " + lines.error());
  }
}
