package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Checker;
import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.Readings;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentMap;

/**
 * What the rule says of states. Its process sees each once, whichever run has left it. Thread-safe.
 *
 * @param isDurable whether no crash may undo a command that has succeeded
 * @param limit after which the process counts as hanging
 * @param known what the process has said so far
 */
record Answers(Rule rule, boolean isDurable, Duration limit, ConcurrentMap<Key, Outcome> known) {

  record Key(long folder, String said, OptionalInt exit) {}

  /** Returns the answer for a state, which is unknown if the deadline comes first. */
  Answer of(Worker worker, Recorded run, Question question, long deadline)
      throws IOException, InterruptedException {
    return of(worker, run, question, deadline, isDurable);
  }

  private Answer of(Worker worker, Recorded run, Question question, long deadline, boolean durable)
      throws IOException, InterruptedException {
    return rule instanceof OldOrNew && System.nanoTime() - deadline >= 0
        ? Answer.UNKNOWN
        : rule.judge(probe(worker, deadline), run, question, durable);
  }

  /** Returns the answers that the judge gets until a deadline. */
  Readings until(Worker worker, long deadline) {
    return (run, question, durable) -> {
      try {
        return of(worker, run, question, deadline, durable);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw ClusterException.failed("interrupted");
      }
    };
  }

  /** Runs the process, even if it has seen the state before. */
  Answer ask(Checker checker, Recorded run, Question question, long deadline)
      throws IOException, InterruptedException {
    return rule.judge(each -> run(checker, each, deadline), run, question, isDurable);
  }

  /** Returns a probe that starts no process for a state that is known. */
  Rule.Probe probe(Worker worker, long deadline) {
    return question -> {
      Key key =
          new Key(question.folder().identity(), Outcome.digest(question.said()), question.exit());
      if (!known.containsKey(key)) {
        run(worker.checker(), question, deadline).ifPresent(outcome -> known.put(key, outcome));
      }
      return Optional.ofNullable(known.get(key));
    };
  }

  /** Runs the process. Returns nothing if the deadline comes first. */
  Optional<Outcome> run(Checker checker, Question question, long deadline)
      throws IOException, InterruptedException {
    long left = deadline - System.nanoTime();
    if (left <= 0) {
      return Optional.empty();
    }
    return left < limit.toNanos()
        ? checker.check(question, Duration.ofNanos(left))
        : Optional.of(checker.check(question, limit).orElse(hangs(limit)));
  }

  static Outcome hangs(Duration limit) {
    return Outcome.failed("the check did not end within " + CrashPlan.text(limit));
  }
}
