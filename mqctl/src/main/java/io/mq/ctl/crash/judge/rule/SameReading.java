package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import java.io.IOException;
import java.util.Optional;

/** The rule of {@code --read}: it prints what it prints before the command, or after it. */
public final class SameReading implements Rule {

  private final Outcome before;
  private final Outcome after;

  /** Whether the output after the command is another in each run, as with a random id in it. */
  private volatile boolean isVarying;

  private volatile boolean hasGuessed;

  /** Takes the two outcomes. The first may be a failure, if there is no data yet. */
  public SameReading(Outcome before, Outcome after) {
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
      return Rule.answerTo(found);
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
    return Answer.failed(new Damage.OfProcess(Damage.Objection.OTHER_OUTPUT, found));
  }

  @Override
  public Answer requireDone(Probe probe, Recorded run, Question question)
      throws IOException, InterruptedException {
    return probe
        .on(Question.of(question.folder()))
        .map(found ->
            found.equals(before) && !found.equals(after)
                ? Answer.failed(new Damage.OfProcess(Damage.Objection.OLD_OUTPUT, found))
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
  public Optional<Doubt> doubt() {
    return hasGuessed ? Optional.of(Doubt.Plain.READING_VARIES) : Optional.empty();
  }
}
