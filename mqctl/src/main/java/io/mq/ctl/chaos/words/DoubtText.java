package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.LogEvents.UnmatchedLines;
import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import java.util.Optional;

/** The words for why a run proves nothing. */
record DoubtText(Facts facts, Wording wording) {

  /** Returns one sentence, without a full stop. */
  String of(Doubt doubt) {
    return switch (doubt) {
      case Doubt.Unfinished _ ->
          "the run did not finish, so its evidence is incomplete; its history.jsonl can be checked"
              + " alone";
      case Doubt.OwnFailure it -> it.event().reason();
      case Doubt.UnfaithfulClock it ->
          about(it.node(), "the clock of %s could not be moved faithfully: ", it.problem());
      case Doubt.ForeignEnd it -> foreignEnd(it.exit());
      case Doubt.Distorted it -> it.event().reason();
      case Doubt.StayedDown it -> stayedDown(it);
      case Doubt.Interrupted it -> it.event().reason();
      case Doubt.UncheckedLogs it -> unchecked(it.lines());
      case Doubt.EscapedServer it -> unproven(it.fault());
      case Doubt.EndedBeforeFaults it -> wording.of(it.checked().why());
      case Doubt.RefusedStart it -> refused(it);
      case Doubt.IncompleteLoss it ->
          about(it.node(), "not all unsynced data of %s could be dropped: ", it.problem());
      case Doubt.FailedRecovery it ->
          "the cluster did not recover within %d ms after all faults were cleared: %s"
              .formatted(
                  it.recovery().millis(), new FailureText(facts, wording).obstacle(it.recovery()));
      case Doubt.UnprovenStandstill it -> new StandstillText(it.standstill(), wording).doubt();
      case Doubt.FailedDrain it ->
          InvalidAnswers.describe(facts).map(text -> wording.of(text) + "; ").orElse("")
              + it.event().problem();
      case Doubt.MissedFault it ->
          it.event().reason()
              + (it.event().wasArmed()
                  ? "; mqctl chaos points lists the points of your system"
                  : "");
      case Doubt.InconclusiveHistory it -> wording.of(it.checked().why());
      case Doubt.UnexplainedFailure it -> it.failure().question();
      case Doubt.UnprovenFault it -> unproven(it.fault());
      case Doubt.IneffectiveNetwork it ->
          "no network fault had any effect: "
              + (it.fault().traffic().isPresent()
                  ? "no traffic between the nodes met one"
                  : it.fault().problem());
      case Doubt.IneffectiveFaults _ -> "no fault had any effect, so the run proves nothing";
      case Doubt.UnmetFaults _ -> "no test ran while a fault had an effect";
    };
  }

  private String about(Optional<String> node, String opening, String problem) {
    return node.map(it -> opening.formatted(wording.name(it))).orElse("") + problem;
  }

  private String foreignEnd(Exit exit) {
    return exit.holdsTests()
        ? "%s, in which the tests run, exited with %d; give it a command that does not end"
            .formatted(wording.name(exit.node()), exit.code())
        : "%s; that is signal %d, which no fault has sent"
            .formatted(wording.exit(exit), exit.code() - 128);
  }

  private String stayedDown(Doubt.StayedDown doubt) {
    String words = doubt.exit().cause().map(it -> ": " + Wording.quoted(it)).orElse("");
    return wording.exit(doubt.exit())
        + (doubt.isBeforeFaults()
            ? " before any fault had acted" + words
            : words + "; a node must keep running, unless x-mq.spare names it");
  }

  private static String unchecked(UnmatchedLines lines) {
    if (lines.pattern().isPresent()) {
      return "the pattern \"%s\" of fail_on_log took too long on a line, so the logs were not checked for it; simplify it, for example by removing a repetition within a repetition"
          .formatted(lines.pattern().get());
    }
    return "not all lines of the logs were checked for fail_on_log"
        + (lines.error().isEmpty()
            ? ", because that took too long; simplify the patterns, or let the nodes log less"
            : ": " + lines.error());
  }

  private String unproven(FaultOutcome fault) {
    return wording.fault(fault) + " is unproven: " + fault.doubt().orElseThrow();
  }

  private String refused(Doubt.RefusedStart doubt) {
    boolean isOne = doubt.nodes().size() == 1;
    return "%s %s to start on what the faults left of %s files: availability is lost, %s%s"
        .formatted(
            wording.names(doubt.nodes()),
            isOne ? "refuses" : "refuse",
            isOne ? "its" : "their",
            doubt.isDataWhole() ? "not data" : "and data may be lost too",
            new FailureText(facts, wording).refusal());
  }
}
