package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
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
      (probe, _, question) ->
          probe
              .on(question)
              .map(outcome -> outcome.isSuccess() ? Answer.PASSED : Answer.failed(outcome.line()))
              .orElse(Answer.UNKNOWN);

  Answer judge(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException;

  /** Rejects an acceptable state if it lacks what a command that succeeded has done. */
  default Answer requireDone(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    return Answer.PASSED;
  }

  /** Learns from another run without any fault what differs from run to run. */
  default void compare(Probe probe, Recorded control) throws IOException, InterruptedException {}

  /** Returns why the states after failed calls could not all be judged. */
  default Optional<String> doubt() {
    return Optional.empty();
  }
}
