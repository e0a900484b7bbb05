package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import java.io.IOException;
import java.util.Optional;

/** Decides which states are acceptable. Thread-safe. */
public interface Rule {

  /** Runs the user's process on a state. */
  interface Probe {

    /** Returns nothing if the time is up. */
    Optional<Outcome> on(Question question) throws IOException, InterruptedException;
  }

  /** The user's check decides alone. */
  Rule CHECK =
      (probe, _, question) -> probe.on(question).map(Rule::answerTo).orElse(Answer.UNKNOWN);

  /** Rejects a state on which the user's process has failed. */
  static Answer answerTo(Outcome outcome) {
    return outcome.isSuccess()
        ? Answer.PASSED
        : Answer.failed(new Damage.OfProcess(Damage.Objection.FAILED, outcome));
  }

  Answer judge(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException;

  /** Judges a state, and with {@code --durable} also whether it undoes the command. */
  default Answer judge(Probe probe, Recorded run, Question question, boolean isDurable)
      throws IOException, InterruptedException {
    Answer answer = judge(probe, run, question);
    return isDurable && run.hasSucceededAt(question) && answer.equals(Answer.PASSED)
        ? requireDone(probe, run, question)
        : answer;
  }

  /** Rejects an acceptable state if it lacks what a command that succeeded has done. */
  default Answer requireDone(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    return Answer.PASSED;
  }

  /** Learns from another run without any fault what differs from run to run. */
  default void compare(Probe probe, Recorded control) throws IOException, InterruptedException {}

  /** Returns why the states after failed calls could not all be judged. */
  default Optional<Doubt> doubt() {
    return Optional.empty();
  }
}
