package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Remark;
import java.util.Optional;

/** The words for an outcome: those of its run, unless the search has a {@link Remark} on it. */
final class OutcomeText {

  private OutcomeText() {}

  /** Returns the few words of a cell, with a question mark for a failure that is not confirmed. */
  static String label(Cell cell) {
    String label = label(cell.outcome());
    if (cell.isAccepted()) {
      return label + " (accepted)";
    }
    return cell.isOdd()
        ? "test fails?"
        : label + (cell.is(Outcome.Kind.FAILED) && !cell.isViolation() ? "?" : "");
  }

  static String backIn(Outcome outcome) {
    return "back in " + Math.max(1, Math.ceilDiv(outcome.backMillis(), 1_000)) + " s";
  }

  static String label(Outcome outcome) {
    if (outcome.remark().isEmpty()) {
      return switch (outcome.kind()) {
        case BACK ->
            backIn(outcome) + (outcome.failures() == 0 ? "" : " (" + outcome.failures() + ")");
        case FAILED -> outcome.symptom().map(Symptom::label).orElse("fails");
        case UNTRIED -> "not tried";
        case IDLE -> "no effect";
        case BLOCKED -> "tests block";
        case DOUBT -> "unclear";
      };
    }
    return switch (outcome.remark().get().why()) {
      case UNTRIED -> "not tried";
      case STOPPED -> "stopped";
      case OTHER_SHARD -> "other shard";
      case JOB_ENDED -> "done";
      case NO_HTTP, NO_REQUEST -> "does not apply";
      case NO_VOLUME -> "no volume";
      case NO_TRAFFIC -> "no traffic";
      case NO_DATA -> "no data";
      case UNSEEN -> "no test";
      case BLOCKED -> "tests block";
      case WRONG_ANSWER -> outcome.symptom().orElseThrow().label();
      case QUESTION,
          PROVES_NOTHING,
          STARVED,
          BROKE_LATER,
          BAD_RUN,
          NO_SUPERVISOR,
          TOO_MANY_POINTS ->
          "unclear";
    };
  }

  static String reason(Outcome outcome) {
    String told = outcome.quote().headline();
    if (outcome.remark().isEmpty()) {
      return told;
    }
    Remark remark = outcome.remark().get();
    String subject = remark.subject();
    String nothing = subject + " proves nothing: " + told + (told.endsWith(".") ? "" : ".");
    return switch (remark.why()) {
      case UNTRIED -> "It has not been tried.";
      case STOPPED -> "Its trial was stopped before its end.";
      case OTHER_SHARD -> "Another shard tries it.";
      case JOB_ENDED -> subject + " is a job that has ended.";
      case NO_HTTP -> "No service has sent " + subject + " a request in plain HTTP/1.";
      case NO_DATA -> subject + " has written nothing to its volumes.";
      case NO_VOLUME, NO_REQUEST, NO_TRAFFIC -> told;
      case UNSEEN ->
          subject + " runs, but mqctl has seen no test reach it, so it may no longer work.";
      case BLOCKED ->
          "The tests block themselves: they also fail like this if one of their runs is cut off and"
              + " the system is left alone. Let each run clean up what an earlier one has left"
              + " behind.";
      case QUESTION ->
          remark.failure().map(it -> "In the trial " + subject + ", " + it.question()).orElse(told);
      case WRONG_ANSWER -> "In the trial " + subject + ", " + clause(outcome).orElseThrow() + ".";
      case PROVES_NOTHING -> nothing;
      case STARVED -> nothing + " The machine was too busy to time it.";
      case BROKE_LATER ->
          "After " + subject + ", the system came back, but broke before the next fault: " + told;
      case BAD_RUN ->
          "The system failed in one run without faults, and passed when that was repeated. " + told;
      case NO_SUPERVISOR ->
          "Disk faults were not tried, because the system failed when mqctl traced its files. "
              + told
              + " To search without them, add --skip power-loss,disk-fail,disk-full.";
      case TOO_MANY_POINTS ->
          "There are more than " + Points.MAX_OF_KIND + " points, so some were not tried.";
    };
  }

  /** Returns what went wrong, in words that continue a sentence; empty without a symptom. */
  static Optional<String> clause(Outcome outcome) {
    Optional<SeenFailure> failure = outcome.remark().flatMap(Remark::failure);
    return failure
        .map(it -> it.subject() + " failed without meeting an error: " + it.quoted())
        .or(() -> outcome.symptom().map(Symptom::clause));
  }
}
