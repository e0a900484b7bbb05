package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Accounting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What was counted in a run, in lines for people. */
public record CountsText(RunVerdict verdict, Wording wording) {
  private static final int MAX_LINES = 30;

  /** Returns the counts that still matter beside a violation. */
  public List<String> brief() {
    List<String> lines = new ArrayList<>(List.of(new HistoryText(verdict.history()).counts()));
    Accounting messages = verdict.history().report().accounting();
    if (messages.unaccounted() > messages.lost()
        && verdict.history().isOfQueue()
        && verdict.facts().drained().filter(it -> !it.problem().isEmpty()).isPresent()) {
      lines.add(
          "The topics were not emptied at the end, so missing messages may still be in them.");
    }
    lines.addAll(testFailures());
    lines.add(faults());
    return lines;
  }

  public List<String> all() {
    Facts facts = verdict.facts();
    List<String> lines = brief();
    facts.evidence().all(Cued.Stormed.class).stream()
        .limit(MAX_LINES)
        .forEach(it -> lines.add(it.describe()));
    lines.addAll(SightText.lines(facts.evidence().all(Cued.Stormed.class)));
    lines.addAll(bounded(facts.counted().stream().map(this::traffic).toList(), "network faults"));
    for (MovedClock clock : facts.evidence().all(MovedClock.class)) {
      lines.add(
          "%s read its clock during %d of %d faults of the clock"
              .formatted(wording.name(clock.node()), clock.movesRead(), clock.moves()));
    }
    facts.raftCoverage().map(RaftText::coverage).ifPresent(lines::addAll);
    Optional<Long> rate =
        facts.evidence().last(Course.LastServed.class).flatMap(Course.LastServed::chokedAt);
    rate.ifPresent(it ->
        lines.add(
            "answers took more than a second at "
                + it
                + " operations per second, without a fault"));
    return lines;
  }

  private static List<String> bounded(List<String> lines, String things) {
    List<String> shown = new ArrayList<>(lines.subList(0, Math.min(MAX_LINES, lines.size())));
    if (lines.size() > MAX_LINES) {
      shown.add("and %d more %s in verdict.json".formatted(lines.size() - MAX_LINES, things));
    }
    return shown;
  }

  String faults() {
    if (verdict.facts().plan().faults().isEmpty()) {
      return "no faults";
    }
    Map<String, Integer> counts = verdict.facts().effectiveFaults();
    // A storm acts only through its steps, which are counted under their own kinds.
    if (counts.size() > 1) {
      counts.remove(StormFault.KIND.name(), 0);
    }
    return counts.entrySet().stream()
        .map(it -> it.getValue() + " " + it.getKey())
        .collect(Collectors.joining(", ", "effective faults: ", ""));
  }

  private String traffic(FaultOutcome fault) {
    return wording.fault(fault)
        + " "
        + fault.describeTraffic().orElseThrow()
        + fault.doubt().map(doubt -> ", but " + doubt).orElse("");
  }

  /** Returns a line for each way in which the user's tests have failed, whatever the verdict. */
  private List<String> testFailures() {
    Map<List<Object>, SeenFailure> alike = new LinkedHashMap<>();
    verdict.facts().evidence().all(SeenFailure.class).stream()
        .sorted(Comparator.comparing(SeenFailure::sign).reversed())
        .forEach(
            it -> alike.merge(List.of(it.sign(), it.shape(), it.numbers()), it, SeenFailure::plus));
    List<String> lines = new ArrayList<>();
    for (SeenFailure it : alike.values()) {
      boolean isAllowed = verdict.status() == Status.OK && !it.sign().isExcuse();
      lines.add(
          "%s: %s; %s%s"
              .formatted(
                  it.counted(),
                  it.quoted(),
                  it.sign().clause,
                  isAllowed ? ", but tests may fail until the system is back" : ""));
    }
    return bounded(lines, "failures");
  }
}
