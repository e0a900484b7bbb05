package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.drive.tests.HttpAnswers.Wait;
import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.os.sidecar.KeptRequests.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tells lost work from late work: after the recovery, it asks again for what the tests have stopped
 * waiting for. Thread-safe.
 */
final class LostWork {

  /**
   * Of more runs that gave up, the first and the latest are kept, since work gets lost as an outage
   * begins or ends.
   */
  private static final int MAX_RUNS = 20;

  private static final int MAX_TRIES = 3;

  /** The system after its recovery. */
  interface Recovered {
    Reply repeat(String node, int request);

    /** Waits for a moment. Returns false if the limit has ended instead. */
    boolean pause() throws InterruptedException;

    /** Runs the tests once more. */
    boolean passes() throws InterruptedException;
  }

  /**
   * A run of the tests that has failed for nothing but its waits, with the last requests of one of
   * them.
   */
  record GivenUp(
      TestResult.Ended run, String detail, Quote quote, HttpAnswers http, List<Step> polls) {}

  private final List<GivenUp> runs = new ArrayList<>();
  private volatile boolean wasAsked;
  private Unchecked whyNotAsked = Unchecked.NO_WAIT;

  /** If each wait has failed a case of its own, one may be lost while the next is only late. */
  synchronized void add(TestResult.Ended run, TestResult result, FailureSigns signs) {
    note(signs.whyNotRepeatable().orElse(Unchecked.NO_RECOVERY));
    List<Wait> waits = signs.repeatableWaits();
    List<Step> polls = waits.stream().map(Wait::last).toList();
    boolean areApart =
        waits.size() > 1
            && waits.size() == result.failures().size()
            && IntStream.range(1, waits.size())
                .allMatch(i -> waits.get(i).fromMillis() >= polls.get(i - 1).millis());
    for (int i = 0; areApart && i < polls.size(); i++) {
      TestResult.Failure own = result.failures().get(i);
      runs.add(
          new GivenUp(
              run,
              own.name().isEmpty() ? result.detail() : own.name(),
              own.quote(),
              signs.http,
              List.of(polls.get(i))));
    }
    if (!areApart && !polls.isEmpty()) {
      runs.add(new GivenUp(run, result.detail(), result.quote(), signs.http, polls));
    }
    while (runs.size() > MAX_RUNS) {
      runs.remove(MAX_RUNS / 2);
    }
  }

  private synchronized void note(Unchecked reason) {
    whyNotAsked = whyNotAsked.or(reason);
  }

  synchronized Unchecked whyNotAsked() {
    return whyNotAsked;
  }

  synchronized List<GivenUp> runs() {
    return new ArrayList<>(runs);
  }

  /** Returns true if some work was seen to be lost, or only late. */
  boolean wasAsked() {
    return wasAsked;
  }

  /**
   * Returns a run whose work is still not done at the limit.
   *
   * @param newer the answers of a run that has just passed
   */
  Optional<GivenUp> find(Recovered system, HttpAnswers newer) throws InterruptedException {
    List<GivenUp> open = runs();
    note(Unchecked.NO_CONTROL);
    open.removeIf(it -> !keepsNewerWork(it, newer, system));
    do {
      wasAsked |=
          open.removeIf(it -> it.polls().stream().anyMatch(poll -> hasChanged(poll, system)));
    } while (!open.isEmpty() && system.pause());
    // Another run may wake a worker, or show that each run removes what the earlier ones have left.
    if (open.isEmpty() || !system.passes()) {
      return Optional.empty();
    }
    Optional<GivenUp> lost =
        open.stream()
            .filter(
                it ->
                    keepsNewerWork(it, newer, system)
                        && it.polls().stream().allMatch(poll -> isSame(poll, system)))
            .findFirst();
    wasAsked |= lost.isPresent();
    return lost;
  }

  /**
   * The control: the same question about the work of a later run gets another answer, and that
   * stays.
   */
  private static boolean keepsNewerWork(GivenUp run, HttpAnswers newer, Recovered system) {
    return run.polls().stream()
        .allMatch(
            poll ->
                run.http()
                    .counterpart(poll, newer)
                    .filter(done -> !done.reply().equals(poll.reply()) && isSame(done, system))
                    .isPresent());
  }

  /** An error in the place of an answer says nothing about the work, so it asks again. */
  static boolean isSame(Step step, Recovered system) {
    Reply now = system.repeat(step.node(), step.request());
    for (int tries = 1; tries < MAX_TRIES && HttpAnswers.isOutage(now.status()); tries++) {
      now = system.repeat(step.node(), step.request());
    }
    return now.equals(step.reply());
  }

  static boolean hasChanged(Step step, Recovered system) {
    Reply now = system.repeat(step.node(), step.request());
    return !now.equals(step.reply()) && !HttpAnswers.isOutage(now.status());
  }
}
