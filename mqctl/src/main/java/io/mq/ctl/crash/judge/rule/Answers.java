package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.drive.worker.Checker;
import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the rule says of states. Its process sees each once, whichever run has left it. Thread-safe.
 */
public final class Answers {

  private record Key(long folder, String said, OptionalInt exit) {}

  private final Map<Key, Outcome> known;
  private final Rule rule;
  private final boolean isDurable;
  private final Duration limit;

  /**
   * Creates the answers of a rule whose process counts as hanging after a limit.
   *
   * @param isDurable whether no crash may undo a command that has succeeded
   */
  Answers(Rule rule, boolean isDurable, Duration limit) {
    this(new ConcurrentHashMap<>(), rule, isDurable, limit);
  }

  private Answers(Map<Key, Outcome> known, Rule rule, boolean isDurable, Duration limit) {
    this.known = known;
    this.rule = rule;
    this.isDurable = isDurable;
    this.limit = limit;
  }

  public Answers durable() {
    return new Answers(known, rule, true, limit);
  }

  public Rule rule() {
    return rule;
  }

  public Duration limit() {
    return limit;
  }

  /** Returns the answer for a state, which is unknown if the deadline comes first. */
  public Answer of(Worker worker, Recorded run, Question question, long deadline)
      throws IOException, InterruptedException {
    if (rule instanceof OldOrNew && System.nanoTime() - deadline >= 0) {
      return Answer.UNKNOWN;
    }
    return judge(probe(worker, deadline), run, question);
  }

  /** Runs the process, even if it has seen the state before. */
  public Answer ask(Checker checker, Recorded run, Question question, long deadline)
      throws IOException, InterruptedException {
    return judge(each -> run(checker, each, deadline), run, question);
  }

  private Answer judge(Rule.Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    Answer answer = rule.judge(probe, run, question);
    return mustBeDone(run, question) && answer.equals(Answer.PASSED)
        ? rule.requireDone(probe, run, question)
        : answer;
  }

  public boolean mustBeDone(Recorded run, Question question) {
    return isDurable && question.exit().isPresent() && run.hasSucceeded();
  }

  /** Returns a probe that starts no process for a state that is known. */
  public Rule.Probe probe(Worker worker, long deadline) {
    return question -> {
      Key key =
          new Key(question.folder().identity(), Outcome.digest(question.said()), question.exit());
      if (!known.containsKey(key)) {
        run(worker.checker(), question, deadline).ifPresent(outcome -> known.put(key, outcome));
      }
      return Optional.ofNullable(known.get(key));
    };
  }

  private Optional<Outcome> run(Checker checker, Question question, long deadline)
      throws IOException, InterruptedException {
    long left = deadline - System.nanoTime();
    if (left <= 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          checker.check(question, Duration.ofNanos(Math.min(left, limit.toNanos()))));
    } catch (Checker.Timeout e) {
      return left < limit.toNanos() ? Optional.empty() : Optional.of(hangs(limit));
    }
  }

  static Outcome hangs(Duration limit) {
    return Outcome.failed("the check did not end within " + words(limit));
  }

  public static String words(Duration time) {
    return time.toMillis() < 10_000 && time.toMillisPart() > 0
        ? time.toMillis() + "ms"
        : time.toSeconds() + "s";
  }
}
