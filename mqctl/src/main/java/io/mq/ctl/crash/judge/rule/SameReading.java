package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import java.io.IOException;
import java.util.Optional;

/** The rule of {@code --read}: it prints what it prints before the command, or after it. */
public final class SameReading implements Rule {

  /** Begins the kind of damage that only changes the output. Accepted entries have it. */
  public static final String OTHER_OUTPUT = "--read printed";

  private final Outcome before;
  private final Outcome after;

  /** Whether the output after the command is another in each run, as with a random id in it. */
  private volatile boolean isVarying;

  private volatile boolean hasGuessed;

  /** Takes the two outcomes. The first may be a failure, if there is no data yet. */
  SameReading(Outcome before, Outcome after) {
    this.before = before;
    this.after = after;
  }

  public boolean isConstant() {
    return before.equals(after);
  }

  @Override
  public Answer judge(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    Outcome found = probe.on(Question.of(question.folder())).orElse(null);
    if (found == null) {
      return Answer.UNKNOWN;
    } else if (found.equals(before) || found.equals(after)) {
      return Answer.PASSED;
    } else if (!found.isSuccess()) {
      return Answer.failed(found.line());
    } else if (isVarying && run.failure().isPresent()) {
      Optional<Outcome> own = probe.on(Question.of(run.last()));
      if (own.isEmpty()) {
        return Answer.UNKNOWN;
      } else if (own.get().equals(found) && found.bytes() > 0) {
        if (found.bytes() != after.bytes()) {
          hasGuessed = true;
        }
        return Answer.PASSED;
      }
    }
    String output =
        found.bytes() == 0 ? "nothing" : "%d bytes (\"%s\")".formatted(found.bytes(), found.line());
    return Answer.failed(
        OTHER_OUTPUT + " " + output + ", which is neither its old nor its new output");
  }

  @Override
  public Answer requireDone(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    return probe
        .on(Question.of(question.folder()))
        .map(
            found ->
                found.equals(before) && !found.equals(after)
                    ? Answer.failed("the command had succeeded, but --read finds the old data")
                    : Answer.PASSED)
        .orElse(Answer.UNKNOWN);
  }

  @Override
  public void compare(Probe probe, Recorded control) throws IOException, InterruptedException {
    if (probe.on(Question.of(control.last())).filter(other -> !other.equals(after)).isPresent()) {
      isVarying = true;
    }
  }

  @Override
  public Optional<String> doubt() {
    return Optional.of(
            "the output of --read differs after each run of the command, so it cannot tell what is"
                + " new after a failed call; leave out times and random ids")
        .filter(_ -> hasGuessed);
  }
}
