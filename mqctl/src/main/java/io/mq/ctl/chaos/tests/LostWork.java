package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.tests.HttpAnswers.Wait;
import io.mq.ctl.os.sidecar.KeptRequests.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

  /** The system after its recovery. */
  interface Recovered {
    Reply repeat(String node, int request);

    /** Waits for a moment. Returns false if the limit has ended instead. */
    boolean pause() throws InterruptedException;

    /** Runs the tests once more. */
    boolean passes() throws InterruptedException;
  }

  /** A run of the tests that has failed for nothing but its waits. */
  record GivenUp(TestResult.Ended run, TestResult result, FailureSigns signs) {
    private Stream<Step> polls() {
      return signs.repeatableWaits().stream().map(Wait::last);
    }
  }

  private final List<GivenUp> runs = new ArrayList<>();
  private volatile HttpAnswers latestPass;
  private volatile boolean wasAsked;

  synchronized void add(GivenUp run) {
    if (runs.size() == MAX_RUNS) {
      runs.remove(MAX_RUNS / 2);
    }
    runs.add(run);
  }

  synchronized List<GivenUp> runs() {
    return new ArrayList<>(runs);
  }

  void passed(HttpAnswers answers) {
    latestPass = answers;
  }

  /** Returns true if some work was seen to be lost, or only late. */
  boolean wasAsked() {
    return wasAsked;
  }

  /** Returns a run whose work is still not done at the limit. The tests must just have passed. */
  Optional<GivenUp> find(Recovered system) throws InterruptedException {
    HttpAnswers newer = latestPass;
    List<GivenUp> open = runs();
    open.removeIf(it -> !keepsNewerWork(it, newer, system));
    do {
      wasAsked |= open.removeIf(it -> it.polls().anyMatch(poll -> hasChanged(poll, system)));
    } while (!open.isEmpty() && system.pause());
    // Another run may wake a worker, or show that each run removes what the earlier ones have left.
    if (open.isEmpty() || !system.passes()) {
      return Optional.empty();
    }
    return open.stream()
        .filter(
            it ->
                keepsNewerWork(it, newer, system)
                    && it.polls().allMatch(poll -> isSame(poll, system)))
        .findFirst();
  }

  /**
   * The control: the same question about the work of a later run gets another answer, and that
   * stays.
   */
  private static boolean keepsNewerWork(GivenUp run, HttpAnswers newer, Recovered system) {
    return run.polls()
        .allMatch(
            poll ->
                run.signs()
                    .http
                    .counterpart(poll, newer)
                    .filter(done -> !done.reply().equals(poll.reply()) && isSame(done, system))
                    .isPresent());
  }

  private static boolean isSame(Step step, Recovered system) {
    return system.repeat(step.node(), step.request()).equals(step.reply());
  }

  private static boolean hasChanged(Step step, Recovered system) {
    return !List.of(step.reply(), Reply.NONE).contains(system.repeat(step.node(), step.request()));
  }
}
