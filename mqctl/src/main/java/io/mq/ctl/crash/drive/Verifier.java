package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Checker;
import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.judge.CrashResult.RealKill;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.os.disk.Loss;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies each finding of one list while nothing else runs.
 *
 * @param writesOutside whether the check may depend on files of the command that are not tested
 * @param grace how long each step may take for the first finding, on which the verdict rests
 * @param doubts begins empty, and takes the reasons for which findings are dropped
 */
record Verifier(
    Worker worker,
    Answers answers,
    boolean writesOutside,
    long deadline,
    Duration grace,
    Set<Doubt> doubts) {

  /**
   * Checks that run at once can disturb each other, as over a fixed port. So a violation needs a
   * state that fails again alone, in a new process, and gets the time that this takes.
   */
  List<Found> verified(List<Found> all) throws IOException, InterruptedException {
    List<Found> kept = new ArrayList<>();
    for (Found found : all) {
      if (!found.isViolation()) {
        kept.add(found);
        continue;
      }
      worker.checker().close();
      Answer again =
          answers.ask(
              worker.checker(),
              found.run(),
              found.question(),
              kept.isEmpty() ? afterGrace() : deadline);
      if (again.isKnown() && again.reason().isEmpty()) {
        doubts.add(new Doubt.PassedAlone(found.finding().reason()));
      } else if (!again.isKnown() && kept.isEmpty()) {
        doubts.add(Doubt.Plain.NOT_VERIFIED);
      } else if ((again.isKnown() || doubts.isEmpty())
          && failsWithFilesOutside(found, kept.isEmpty())) {
        found.confirm(isOfPlainKill(found) ? kill(found) : Optional.empty());
        if (found.realKill().filter(it -> it.isSameState() && it.reason().isEmpty()).isEmpty()) {
          kept.add(found);
        } else {
          doubts.add(new Doubt.PassedAfterKill(found.finding().reason()));
        }
      }
    }
    return kept;
  }

  private long afterGrace() {
    return System.nanoTime() + grace.toNanos();
  }

  /**
   * A check does not see what the command wrote outside, such as a journal from which it would
   * recover. So the command runs again up to the crash, and the check gets the state beside those
   * files. Returns false, after noting the doubt, unless it still fails.
   */
  private boolean failsWithFilesOutside(Found found, boolean isFirst)
      throws IOException, InterruptedException {
    if (!writesOutside || (!isFirst && System.nanoTime() - deadline >= 0)) {
      return true;
    }
    Intervention kill = Intervention.kill(found.finding().state().point(), found.run().failure());
    Recording run = worker.record(found.run().first(), kill, isFirst ? afterGrace() : deadline);
    Untested outside = worker.changedOutside(Set.of());
    Answer answer = Answer.UNKNOWN;
    if (run.end() != Recording.End.TIMED_OUT && outside.isEmpty()) {
      return true;
    } else if (run.end() != Recording.End.TIMED_OUT) {
      try (Checker checker = worker.checkerAfterCommand()) {
        answer = answers.ask(checker, found.run(), found.question(), afterGrace());
      }
    }
    if (!answer.isKnown() && !isFirst) {
      return true; // The verdict rests on the first finding.
    } else if (!answer.isKnown()) {
      doubts.add(Doubt.Plain.NOT_VERIFIED);
    } else if (answer.reason().isEmpty()) {
      doubts.add(new Doubt.PassedWithOutside(found.finding().reason(), outside));
    }
    return answer.reason().isPresent();
  }

  private static boolean isOfPlainKill(Found found) {
    return found.finding().state().loss() == Loss.KILL && found.run().failure().isEmpty();
  }

  /** Runs the command again, and kills it where the finding has its crash. */
  private Optional<RealKill> kill(Found found) throws IOException, InterruptedException {
    if (System.nanoTime() - deadline >= 0) {
      return Optional.empty();
    }
    Intervention kill = Intervention.kill(found.finding().state().point(), Optional.empty());
    Recording run = worker.record(found.run().first(), kill, deadline);
    if (!run.isHit() || run.gap().isPresent()) {
      return Optional.empty();
    }
    // Without a gap, the log has been compared with the real folder.
    Recorded killed = Recorded.of(run, Optional.empty());
    Answer answer = answers.ask(worker.checker(), killed, killed.atEnd(), afterGrace());

    Question asked = found.question();
    boolean isSameState =
        killed.last().identity() == asked.folder().identity()
            && Arrays.equals(killed.atEnd().said(), asked.said())
            && asked.exit().isEmpty();
    // Files with a time or an id in them count as new in the run that wrote them, even if torn.
    boolean isTelling =
        isSameState || answer.reason().isPresent() || !(answers.rule() instanceof OldOrNew);
    return isTelling && answer.isKnown()
        ? Optional.of(new RealKill(run.log().calls(), answer.reason(), isSameState))
        : Optional.empty();
  }
}
