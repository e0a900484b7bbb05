package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.HttpAnswers;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.judge.tests.LostWork.GivenUp;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.os.sidecar.KeptRequests.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The system after its recovery, to which the requests of failed tests are sent again. */
public interface Recovered {

  int MAX_TRIES = 3;

  Reply repeat(String node, int request);

  /** Waits for a moment. Returns false if the limit has ended instead. */
  boolean pause() throws InterruptedException;

  /** Runs the tests once more. */
  boolean passes() throws InterruptedException;

  /**
   * Tells lost work from late work, by asking again for what the tests have stopped waiting for.
   * Returns the result of a run whose work is still not done at the limit.
   *
   * @param command has just passed
   */
  default Optional<TestResult> findLostWork(CommandJudge judge, String command)
      throws InterruptedException {
    List<GivenUp> open = new ArrayList<>(judge.givenUp());
    if (open.isEmpty()) {
      return Optional.empty();
    }
    HttpAnswers newer = judge.latestPass(command).orElseThrow();
    open.removeIf(it -> !keepsNewerWork(it, newer));
    boolean wasLate = false;
    do {
      wasLate |= open.removeIf(it -> it.polls().stream().anyMatch(this::hasChanged));
    } while (!open.isEmpty() && pause());
    // Another run may wake a worker, or show that each run removes what the earlier ones have left.
    if (!open.isEmpty() && !passes()) {
      open.clear();
    }
    Optional<GivenUp> lost =
        open.stream()
            .filter(it -> keepsNewerWork(it, newer) && it.polls().stream().allMatch(this::isSame))
            .findFirst();
    return judge.askedAgain(command, wasLate, lost);
  }

  /**
   * The control: the same question about the work of a later run gets another answer, and that
   * stays.
   */
  private boolean keepsNewerWork(GivenUp run, HttpAnswers newer) {
    return run.polls().stream()
        .allMatch(poll ->
            run.http()
                .counterpart(poll, newer)
                .filter(done -> !done.reply().equals(poll.reply()) && isSame(done))
                .isPresent());
  }

  /** An error in the place of an answer says nothing about the work, so it asks again. */
  default boolean isSame(Step step) {
    Reply now = repeat(step.node(), step.request());
    for (int tries = 1; tries < MAX_TRIES && HttpAnswers.isOutage(now.status()); tries++) {
      now = repeat(step.node(), step.request());
    }
    return now.equals(step.reply());
  }

  default boolean hasChanged(Step step) {
    Reply now = repeat(step.node(), step.request());
    return !now.equals(step.reply()) && !HttpAnswers.isOutage(now.status());
  }
}
