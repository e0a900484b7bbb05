package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Finding;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The outcome of a crash test. Its sentences lack a full stop.
 *
 * @param log the run in which nothing failed
 * @param findings the violations, and then the notes
 * @param doubts what keeps the verdict from being OK
 * @param untested what the command changed outside the tested folders
 */
public record CrashResult(
    CrashPlan plan,
    CallLog log,
    Coverage coverage,
    List<Found> findings,
    List<String> doubts,
    List<String> warnings,
    Untested untested,
    Duration time) {

  public enum Verdict {
    OK,
    VIOLATION,
    UNDECIDED
  }

  /** How much of one kind of work was done. */
  public record Count(int done, int total) {

    boolean isComplete() {
      return done == total;
    }

    /** Returns words such as "240 of 595 states", or "595 states" if none is left. */
    String of(String noun) {
      return (isComplete() ? "" : done + " of ") + counted(total, noun);
    }
  }

  /**
   * What was covered.
   *
   * @param posixStates the states that only POSIX allows, unless they count as real ones
   * @param failedCalls each is a further run of the command
   */
  public record Coverage(
      int calls, Count states, Count posixStates, Count failedCalls, int statesAfterFailedCalls) {

    static Coverage none(CallLog log) {
      Count none = new Count(0, 0);
      return new Coverage(log.calls().size(), none, none, none, 0);
    }

    public String text() {
      return "checked %s of %s, and %s"
          .formatted(states.of("state"), counted(calls, "call"), failedCalls.of("failed call"));
    }
  }

  /**
   * A further run that got SIGKILL.
   *
   * @param calls how many calls it had made
   * @param after the last of them
   * @param reason empty if the check passed what it left
   */
  public record RealKill(int calls, String after, Optional<String> reason) {}

  /**
   * One cause.
   *
   * @param log the run that the finding's calls refer to, which may have a failed call
   * @param states how many rejected states have this cause, in all runs
   * @param isNote whether only POSIX allows it, and it therefore is no violation
   */
  public record Found(
      Finding finding, CallLog log, int states, boolean isNote, Optional<RealKill> realKill) {

    /** Returns what the command had printed at the crash. */
    public byte[] said() {
      return Arrays.copyOf(log.output(), finding.state().said());
    }

    /** Returns words such as "after a kill (4 states): the file is empty". */
    public String title() {
      return "after %s (%s): %s"
          .formatted(finding.event(), counted(states, "state"), finding.reason());
    }

    Found withStates(int count) {
      return new Found(finding, log, count, isNote, realKill);
    }

    Found withRealKill(Optional<RealKill> kill) {
      return new Found(finding, log, states, isNote, kill);
    }
  }

  public Verdict verdict() {
    if (findings.stream().anyMatch(found -> !found.isNote())) {
      return Verdict.VIOLATION;
    }
    boolean isComplete = coverage.states().isComplete() && coverage.failedCalls().isComplete();
    return isComplete && doubts.isEmpty() ? Verdict.OK : Verdict.UNDECIDED;
  }

  /** Returns the words that follow the verdict. */
  public String reason() {
    return switch (verdict()) {
      case VIOLATION -> findings.getFirst().title();
      case OK -> coverage.text() + (untested.isEmpty() ? "" : "; not tested: " + untested.text(1));
      case UNDECIDED ->
          doubts.isEmpty()
              ? "%s when the time ran out; raise --time from %s"
                  .formatted(coverage.text(), Answers.words(plan.time()))
              : doubts.getFirst();
    };
  }

  static String counted(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
