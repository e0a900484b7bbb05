package io.mq.ctl.search.judge;

import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Task;

/**
 * Whether the user's tests can run twice at once, although they share their working directory.
 * Until two runs without faults have shown that, they run alone.
 */
public final class ParallelSafety {

  private static final long FIRST_MILLIS = 3_000;
  private static final long SECOND_MILLIS = 30_000;

  /** What is known. */
  public enum Answer {
    UNKNOWN,
    /** A short pair of runs has passed. */
    LIKELY,
    /** So has a long one, after a failure beside another trial that never came alone. */
    YES,
    NO
  }

  private Answer answer;
  private int passed;

  ParallelSafety(Answer earlier, Layout layout) {
    answer = layout.hasTests() ? earlier : Answer.YES;
  }

  public Answer answer() {
    return answer;
  }

  public boolean isAllowed() {
    return answer == Answer.LIKELY || answer == Answer.YES;
  }

  /** Returns true if a pair of runs may tell why a finding has shown only beside other trials. */
  public boolean isInDoubt(Findings findings) {
    return answer == Answer.LIKELY
        && findings.open().stream().anyMatch(it -> mayExplain(it) && findings.need(it).isEmpty());
  }

  static boolean mayExplain(Suspicion finding) {
    return !finding.first().wasAlone() && finding.needsQuiet() && finding.proof().repeats() == 0;
  }

  /** Returns what each run of the next pair does. */
  public Task pair(Pace pace) {
    long firstMillis = pace.outlastsOutage() ? 0 : FIRST_MILLIS;
    return new Task.Pair(
        Task.Script.withoutFaults(
            answer == Answer.UNKNOWN ? firstMillis : SECOND_MILLIS, 0, false));
  }

  /** Takes one run of a pair that has passed. */
  void passed() {
    if (++passed % 2 == 0 && answer != Answer.NO) {
      answer = answer == Answer.UNKNOWN ? Answer.LIKELY : Answer.YES;
    }
  }

  /** No further pair can run, because a second cluster does not start. */
  void stopAsking() {
    answer = answer == Answer.LIKELY ? Answer.YES : answer;
  }

  void refuse() {
    answer = Answer.NO;
  }
}
