package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Failure;
import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.judge.Objection;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.ServiceErrors;
import io.mq.ctl.chaos.judge.Story;
import io.mq.ctl.chaos.judge.TestVerdict;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The lines below a verdict that is not OK: its story, the notes on that, and further details. */
public record EvidenceText(RunVerdict verdict, Optional<Story> story, Wording wording) {
  /** As wide as a time and the blank after it. */
  private static final String INDENT = " ".repeat(13);

  private static final int MAX_SERVICE_ERRORS = 16;

  /** Returns each event after its time, and then the notes. */
  public List<String> brief() {
    if (story.isEmpty()) {
      return verdict.status() == Status.OK
          ? List.of()
          : Stream.of(
                  new HistoryText(verdict.history()).testOutput(),
                  hints(),
                  new VerdictText(verdict, wording).exits())
              .flatMap(List::stream)
              .toList();
    }
    List<String> lines = new ArrayList<>();
    for (Story.Event event : story.get().events()) {
      String start = event instanceof Story.Gap ? INDENT : wording.clock(event.nanos()) + " ";
      for (String line : new StoryText(wording).of(event)) {
        lines.add(start + line);
        start = INDENT;
      }
    }
    lines.add("");
    lines.addAll(notes());
    return lines;
  }

  /** Returns what {@code -v} adds to a story. */
  public List<String> details() {
    if (story.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(new HistoryText(verdict.history()).testOutput());
    if (verdict.failure().orElse(null) instanceof Failure.Exited(Exit exit, _)) {
      exit.lastLines().forEach(line -> lines.add(wording.name(exit.node()) + " | " + line));
    }
    lines.addAll(serviceErrors());
    FaultTrail.of(verdict).stream()
        .filter(it -> !isNoted(it))
        .forEach(it -> lines.addAll(trail(it)));
    return List.copyOf(lines);
  }

  /** Returns the field {@code story} of a verdict. The names are stable. */
  Map<String, Object> storyAsMap() {
    StoryText words = new StoryText(wording);
    List<Map<String, Object>> events = new ArrayList<>();
    for (Story.Event it : story.orElseThrow().events()) {
      String clock = wording.clock(it.nanos());
      events.add(Json.object("time", it.nanos(), "clock", clock, "lines", words.of(it)));
    }
    return Json.object("started", wording.clock(0), "events", events, "notes", notes());
  }

  private List<String> notes() {
    Facts facts = verdict.facts();
    List<String> notes = new ArrayList<>();
    facts.history().worst().stream()
        .flatMap(it -> new HistoryText(facts.history()).reasoning(it).stream())
        .forEach(it -> notes.add(wording.of(it)));
    // All other failures are events of the story.
    facts.raft().violations().stream()
        .filter(it -> !verdict.failure().equals(Optional.of(new Failure.BrokenRule(it))))
        .forEach(it -> notes.add("Also, " + wording.of(RaftText.finding(it)) + "."));
    FaultTrail.of(verdict).stream().filter(this::isNoted).forEach(it -> notes.addAll(trail(it)));
    hints().forEach(it -> notes.add(it + "."));
    // The story of a broken rule has the states that matter already.
    if (!facts.raft().lastStates().isEmpty() && facts.raft().violations().isEmpty()) {
      notes.add("The last state that each node reported:");
      new StoryText(wording).table(facts.raft().lastStates()).forEach(row -> notes.add("  " + row));
    }
    return notes;
  }

  /** Returns what else may help to find the cause, in sentences without a full stop. */
  List<String> hints() {
    Facts facts = verdict.facts();
    List<String> hints = new ArrayList<>();
    Objection worst = verdict.worst().orElse(null);
    if (worst == null) {
      return hints;
    }
    RaftText.advice(facts).map(wording::of).ifPresent(hints::add);
    // The reasons for these two have that sentence already.
    if (!(worst instanceof Failure.Stalled || worst instanceof Doubt.FailedDrain)) {
      InvalidAnswers.describe(facts).map(wording::of).ifPresent(hints::add);
    }
    if (TestVerdict.mayBeOutage(verdict)) {
      hints.add(
          "If the system may answer like that during faults, let the test exit with 75 then, or"
              + " name the error with --tolerate");
    }
    return hints;
  }

  /** Returns lines such as {@code app | Error: closed (12 times)}. */
  List<String> serviceErrors() {
    if (!verdict.facts().isOfTests() || verdict.failure().isEmpty()) {
      return List.of();
    }
    ServiceErrors errors = new ServiceErrors(verdict.facts());
    List<String> lines = new ArrayList<>();
    for (NewError error :
        Stream.concat(errors.quoted().stream(), errors.all().stream())
            .distinct()
            .limit(MAX_SERVICE_ERRORS)
            .toList()) {
      String name = wording.name(error.node());
      lines.add(name + " | " + Excerpt.of(error.line()) + Wording.times(error.count()));
      if (!error.place().isEmpty()) {
        lines.add(name + " |   " + Excerpt.of(error.place()));
      }
    }
    return List.copyOf(lines);
  }

  /**
   * Calls look like a cause, so they need {@code -v} unless one failed, or their fault is needed.
   */
  private boolean isNoted(FaultTrail seen) {
    return seen.trail().error().isPresent()
        || (isAtFile(seen)
            && verdict.occasion() instanceof Occasion.Needed(List<FaultSpan> needed)
            && needed.contains(seen.fault()));
  }

  private static boolean isAtFile(FaultTrail seen) {
    return Point.Kind.of(seen.trail().point()).equals(Optional.of(Point.Kind.FILE));
  }

  /** Returns the last calls before a fault, what it has dropped, and on which file systems. */
  List<String> trail(FaultTrail seen) {
    FaultSpan fault = seen.fault();
    Optional<DiskError> error = seen.trail().error();
    List<String> calls = seen.trail().calls();
    List<String> lines = new ArrayList<>();
    lines.add(
        "At %s, %s%s"
            .formatted(
                wording.clock(fault.fromNanos()),
                new FaultText(wording).begin(fault),
                calls.isEmpty() ? "." : "; the last calls of " + wording.name(seen.node()) + ":"));
    String mark = error.isPresent() ? "  <- failed" : "  <- the fault came before this";
    for (int i = 0; i < calls.size(); i++) {
      boolean isMarked = i == calls.size() - 1 && (error.isPresent() || isAtFile(seen));
      lines.add("  " + calls.get(i) + (isMarked ? mark : ""));
    }
    error.map(DiskError::describe).ifPresent(lines::add);
    Map<String, PowerLoss> lost = verdict.facts().disks().losses(fault);
    lines.addAll(new StoryText(wording).losses(lost));
    // A loss that only some file systems allow names them itself.
    if (error.isEmpty()
        && lost.values().stream().noneMatch(PowerLoss::needsSomeFileSystems)
        && fault.has(Impact.RESTARTS)) {
      lines.add("This can happen on any file system.");
    }
    return lines;
  }
}
