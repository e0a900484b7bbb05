package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.judge.Story;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.ResultText;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** The words for a {@link Story}. */
public record StoryText(Wording wording) {
  /** Returns the line of an event, and any lines that belong below it. */
  public List<String> of(Story.Event event) {
    FaultText faults = new FaultText(wording);
    return switch (event) {
      case Story.FaultBegan it -> above(faults.begin(it.fault()), "  ", losses(it.losses()));
      case Story.FaultEnded it -> List.of(faults.end(it.fault()));
      case Story.Leads it ->
          List.of(
              wording.name(it.node())
                  + " reported that it leads"
                  + (it.term() > 0 ? " term " + it.term() : ""));
      // A proof depends on which operations overlap, so a line also says when its request was sent.
      case Story.Answered(_, Operation it, boolean showsViolation) ->
          List.of(
              operation(it)
                  + " (sent by %s at %s)".formatted(it.process(), wording.clock(it.callNanos()))
                  + (showsViolation ? "  <- the violation" : ""));
      case Story.TestEnded it ->
          above(operation(it.test()), "test | ", it.output().stream().map(Excerpt::of).toList());
      case Story.Exited it ->
          List.of(
              wording.ended(it.exit())
                  + (it.exit().isRestarted() ? ", and its restart policy started it again" : ""));
      case Story.Missing it ->
          List.of(
              wording.name(it.node())
                  + (it.isRunning()
                      ? " was running, but had passed no status check for "
                          + Wording.seconds(it.nanos() - it.sinceNanos())
                      : " was still down"));
      case Story.GaveUp it ->
          List.of(
              "mqctl stopped waiting for a recovery after %s: %s"
                  .formatted(
                      Wording.seconds(TimeUnit.MILLISECONDS.toNanos(it.recovery().millis())),
                      wording.of(it.recovery().obstacle().orElseThrow().sentence())));
      case Story.StoodStill(long nanos, Cued.Standstill it) ->
          List.of(
              nanos == it.since()
                  ? new StandstillText(it, wording).begin()
                  : new StandstillText(it, wording).end());
      case Story.Reported it -> List.of(wording.of(RaftText.reported(it.breach(), it.state())));
      case Story.Observed it -> List.of(wording.of(it.text()));
      case Story.Logged it -> logged(it);
      case Story.Gap it -> List.of("(" + it.events() + " more events are in the logs)");
    };
  }

  /** Returns a text such as {@code write 237 to k193 on n1: ok}. */
  public String operation(Operation operation) {
    if (TestsWorkload.TEST.is(operation)) {
      return "the test \"" + operation.topic() + "\" " + TestEnd.describe(operation);
    }
    if (TestsWorkload.wrote(wording.history())) {
      return wording.of(TestsWorkload.sentence(operation));
    }
    Operation.Phrase phrase = Workloads.phrase(wording.history(), operation);
    String end =
        switch (operation.outcome()) {
          case OK -> phrase.success();
          case FAIL -> "refused";
          case UNKNOWN -> "outcome unknown";
        };
    return wording.shortKeys(
        phrase.request()
            + (operation.node() == null ? "" : " on " + wording.name(operation.node()))
            + ": "
            + end
            + (operation.error() == null ? "" : " (" + Excerpt.of(operation.error()) + ")"));
  }

  /** Names the files that each node has lost data of. */
  List<String> losses(Map<String, PowerLoss> losses) {
    List<String> lines = new ArrayList<>();
    losses.forEach((node, loss) -> {
      lines.add(loss.describe(wording.name(node)));
      loss.listed().stream().skip(1).forEach(file -> lines.add("  " + file.describe()));
    });
    return lines;
  }

  private List<String> logged(Story.Logged logged) {
    List<String> lines = new ArrayList<>();
    for (String line : logged.lines()) {
      String bar = lines.isEmpty() ? " | " : " |   ";
      lines.add(wording.name(logged.node()) + bar + Excerpt.of(wording.shortKeys(line)));
    }
    if (!logged.others().isEmpty()) {
      lines.add(wording.names(logged.others()) + " logged the same error");
    }
    return lines;
  }

  private static List<String> above(String first, String prefix, List<String> rest) {
    return Stream.concat(Stream.of(first), rest.stream().map(it -> prefix + it)).toList();
  }

  /** Returns a heading, and a row for each state. Leaves out the fields that none of them has. */
  public List<String> table(List<RaftState> states) {
    Map<String, Function<RaftState, String>> columns = new LinkedHashMap<>();
    columns.put("time", it -> wording.clock(it.nanos()));
    columns.put("node", it -> wording.name(it.node()));
    columns.put("role", RaftState::role);
    columns.put("term", it -> RaftText.number(it.term()));
    columns.put("vote", it -> it.hasVoted() ? wording.of(RaftText.vote(it)) : RaftText.NONE);
    columns.put("last entry", RaftText::lastEntry);
    columns.put("commit", it -> RaftText.number(it.commit()));
    columns.put("applied", it -> RaftText.number(it.applied()));
    columns.put("hash", it -> it.hash().orElse(RaftText.NONE));
    columns.values().removeIf(cell -> states.stream().map(cell).allMatch(RaftText.NONE::equals));
    List<List<String>> rows = new ArrayList<>(List.of(List.copyOf(columns.keySet())));
    states.forEach(
        state -> rows.add(columns.values().stream().map(it -> it.apply(state)).toList()));
    return ResultText.table(rows);
  }
}
