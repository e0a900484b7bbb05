package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Failure;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The words for the verdict on a run, which the terminal, the page, JSON and JUnit XML share. */
public record VerdictText(RunVerdict verdict, Wording wording) {

  public VerdictText(RunVerdict verdict) {
    this(verdict, Wording.of(verdict.facts()));
  }

  /** Returns the line that follows OK, VIOLATION or UNDECIDED. */
  public String reason() {
    return switch (verdict.worst().orElse(null)) {
      case null -> checked() + "; " + new CountsText(verdict, wording).faults() + remarksOnOk();
      case Doubt it -> new DoubtText(verdict.facts(), wording).of(it);
      case Failure it -> new HeadlineText(verdict, it, wording).line();
    };
  }

  /** Returns the same for a page: a short {@code title}, and the {@code detail} below it. */
  Map<String, Object> headline() {
    return switch (verdict.worst().orElse(null)) {
      // A page has the numbers of the faults in a table.
      case null -> Json.object("title", "No violation.", "detail", checked() + remarksOnOk());
      case Doubt _ -> Json.object("title", "This run proves nothing.", "detail", reason());
      case Failure it -> {
        HeadlineText headline = new HeadlineText(verdict, it, wording);
        yield Json.object("title", headline.title(), "detail", headline.detail());
      }
    };
  }

  /** Returns the symptom of a violation with its clause; empty for other verdicts. */
  public Optional<Symptom> symptom() {
    FailureText words = new FailureText(verdict.facts(), wording);
    return verdict.symptom().map(it -> it.saying(words.clause(verdict.failure().orElseThrow())));
  }

  private String checked() {
    return verdict.history().report().verdict().reason();
  }

  private String remarksOnOk() {
    Facts facts = verdict.facts();
    List<String> remarks = new ArrayList<>();
    List<PowerLoss> losses = facts.disks().losses();
    if (!losses.isEmpty()) {
      remarks.add("the faults of the disks dropped " + PowerLoss.total(losses));
    }
    remarks.addAll(exits());
    boolean hasClientsUnderFaults = !facts.plan().faults().isEmpty() && !facts.isOfTests();
    if (hasClientsUnderFaults && facts.history().history().doneDuringFaults() == 0) {
      remarks.add("nothing was acknowledged while a fault was active");
    }
    facts.recoveryMillis().ifPresent(it -> remarks.add("recovered in " + it + " ms"));
    new HistoryText(facts.history()).unknownOutcomes().ifPresent(remarks::add);
    InvalidAnswers.describe(facts).map(wording::of).ifPresent(remarks::add);
    RaftText.advice(facts).ifPresent(it -> remarks.add("but " + wording.of(it)));
    return remarks.stream().map(it -> "; " + it).collect(Collectors.joining());
  }

  /** Returns a clause for each way in which a node has ended. */
  List<String> exits() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (Exit exit : verdict.facts().evidence().all(Exit.class)) {
      boolean wasRetried = !exit.isRestarted() && !verdict.facts().lastingExits().contains(exit);
      counts.merge(
          wording.exit(exit) + (wasRetried ? " until mqctl tried once more" : ""), 1, Integer::sum);
    }
    return counts.entrySet().stream()
        .map(it -> it.getKey() + Wording.times(it.getValue()))
        .toList();
  }
}
