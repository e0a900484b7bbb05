package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Failure;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.ServiceErrors;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The first line of a violation: what went wrong, what had been done to the system before, and what
 * else a reader must know.
 */
record HeadlineText(RunVerdict verdict, Failure failure, Wording wording) {

  /** Returns the whole line. */
  String line() {
    String ending = words().ending(failure).map(it -> ": " + it).orElse("");
    return (sentence() + ending + ". " + remarks()).strip();
  }

  /** Returns a sentence such as {@code A read missed an earlier write.} */
  String title() {
    return sentence() + ".";
  }

  /** Returns what a page shows below the title; may be empty. */
  String detail() {
    return Stream.of(words().ending(failure).orElse(""), remarks())
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining(". "));
  }

  private FailureText words() {
    return new FailureText(verdict.facts(), wording);
  }

  private String sentence() {
    return verdict.occasion() instanceof Occasion.Preceded
            || verdict.occasion() == Occasion.Plain.UNKNOWN
        ? words().sentence(failure)
        : new FaultText(wording).opening(verdict.occasion()) + words().core(failure);
  }

  private String remarks() {
    Facts facts = verdict.facts();
    List<String> remarks = new ArrayList<>();
    if (verdict.occasion() instanceof Occasion.Preceded(List<FaultSpan> faults)) {
      remarks.add("Before that, " + new FaultText(wording).sequence(faults) + ".");
    }
    if (failure instanceof Failure.WrongAnswer it) {
      facts.hastyFault(it.violation()).map(this::tooFast).ifPresent(remarks::add);
    }
    if (failure instanceof Failure.OfTest it) {
      facts.evidence().last(Course.Control.class).map(this::control).ifPresent(remarks::add);
      if (FailureText.isExplained(it) && it.quote().isPresent()) {
        remarks.add("The test said: " + Wording.quoted(it.quote().get()) + ".");
      }
    }
    // Such answers count as failed, so they can be all that there is to a stall.
    if (failure instanceof Failure.Stalled) {
      InvalidAnswers.describe(facts)
          .ifPresent(it -> remarks.add("Meanwhile, " + wording.of(it) + "."));
    }
    // An exit and a logged bug have their own words.
    if (facts.isOfTests()
        && !(failure instanceof Failure.Exited || failure instanceof Failure.LoggedBug)) {
      ServiceErrors errors = new ServiceErrors(facts);
      errors.quoted().forEach(it -> remarks.add(logged(it, errors.hasEnded(it))));
      facts.evidence().last(Course.BackAfterReset.class).map(this::dead).ifPresent(remarks::add);
    }
    // Lost data must be on the screen, whichever failure has the headline.
    for (Failure other : verdict.failures()) {
      if (other instanceof Failure.NoNodeStarts) {
        String refusal = failure instanceof Failure.Exited ? "" : words().refusal();
        remarks.add(words().sentence(other) + refusal + ".");
      }
    }
    return String.join(" ", remarks);
  }

  private String tooFast(FaultOutcome fault) {
    List<String> behind =
        fault.behind().stream().filter(it -> !fault.victims().contains(it)).toList();
    return "The test may have been too fast: it stopped %s while %s may still have been catching up after a restart."
        .formatted(wording.names(fault.victims()), wording.names(behind));
  }

  private String control(Course.Control control) {
    if (control.hasPassed()) {
      return "A run without faults passed.";
    }
    return verdict.occasion() == Occasion.Plain.NO_FAULT
        ? "It also fails without faults, in " + control.folder() + "."
        : "A run without faults did not pass either; see " + control.folder() + ".";
  }

  private String logged(NewError error, boolean hasEnded) {
    return wording.name(error.node())
        + " logged "
        + Wording.quoted(Excerpt.of(error.line()))
        + Wording.times(error.count())
        + (error.place().isEmpty()
            ? ""
            : " at " + Excerpt.of(error.place().replaceFirst("^at ", "")))
        + (hasEnded ? " during or just after the outage." : ".");
  }

  private String dead(Course.BackAfterReset reset) {
    return wording.names(reset.nodes())
        + (reset.nodes().size() == 1 ? " only waits" : " only wait")
        + " for Linux to give up a dead connection, which takes about 15 minutes: the tests"
        + " passed once mqctl had reset it. A timeout on requests, a heartbeat with a"
        + " deadline or TCP_USER_TIMEOUT cures that.";
  }
}
