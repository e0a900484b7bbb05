package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.drive.nemesis.Recovery;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.chaos.words.HeadlineText;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Accounting;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdict on a run.
 *
 * @param code see {@link Finding#code}
 * @param reason one sentence
 * @param summary the same in parts, for pages
 * @param evidence lines that prove a violation
 * @param hints what else is known about its cause, in lines
 * @param advice those of the hints that its story does not tell
 * @param breaches the violations that are not in the history
 * @param accusation present for a violation, and only then
 */
public record RunVerdict(
    Status status,
    String code,
    String reason,
    Summary summary,
    List<String> evidence,
    List<String> hints,
    List<Sentence> advice,
    List<Breach> breaches,
    Optional<Answer.Accusation> accusation,
    Facts facts) {

  /**
   * The verdict for a page.
   *
   * @param title a short sentence
   * @param detail what stands below it; may be empty
   */
  public record Summary(String title, String detail) {}

  private static final int MAX_FAULT_LINES = 30;

  /**
   * Judges a run by the worst answer of some rules. Among violations, that is the one whose {@link
   * Symptom.Kind} comes first; among other answers that weigh the same, the first.
   *
   * @throws IOException if its files cannot be read
   */
  public static RunVerdict judge(RunFolder folder, List<Rule> rules) throws IOException {
    return judge(Facts.read(folder), rules);
  }

  /** Judges the same run again, without some of the usual rules. */
  public RunVerdict without(Rule... rules) throws IOException {
    return judge(facts, Rules.ALL.stream().filter(each -> !List.of(rules).contains(each)).toList());
  }

  private static RunVerdict judge(Facts facts, List<Rule> rules) throws IOException {
    List<Answer> answers = new ArrayList<>();
    for (Rule rule : rules) {
      rule.judge(facts).ifPresent(answers::add);
    }
    if (answers.isEmpty()) {
      return ok(facts);
    }
    if (answers.stream().anyMatch(answer -> answer.weight() == Answer.Weight.VIOLATION)) {
      facts
          .evidence()
          .last(Course.Distortion.class)
          .ifPresent(
              distortion -> answers.add(Answer.voided(distortion.reason()).coded(Rules.DISTORTED)));
    }
    List<Breach> breaches = answers.stream().flatMap(each -> each.breaches().stream()).toList();
    Answer first = Collections.max(answers, Comparator.comparing(Answer::weight));
    if (first.weight() != Answer.Weight.VIOLATION) {
      List<String> evidence = new ArrayList<>(first.evidence());
      evidence.addAll(facts.history().evidence());
      return objected(facts, first, evidence, breaches);
    }
    Answer told =
        answers.stream()
            .filter(each -> each.accusation().isPresent())
            .min(Comparator.comparing(each -> each.accusation().orElseThrow().symptom().kind()))
            .orElseThrow();
    List<String> evidence = new ArrayList<>(told.evidence());
    if (!first.equals(told) && first.breaches().isEmpty()) {
      evidence.add("also " + first.accusation().orElseThrow().symptom().clause());
      evidence.addAll(first.evidence());
    }
    List<Breach> others = new ArrayList<>(breaches);
    told.breaches().stream().findFirst().ifPresent(others::remove);
    others.forEach(more -> evidence.add("also " + more.describe()));
    return objected(facts, told, evidence, breaches);
  }

  /** The headline, the first evidence and the hints all come from one answer. */
  private static RunVerdict objected(
      Facts facts, Answer worst, List<String> evidence, List<Breach> breaches) {
    Optional<Answer.Accusation> accusation = worst.accusation();
    Optional<Symptom> symptom = accusation.map(Answer.Accusation::symptom);
    List<Sentence> advice = new ArrayList<>(worst.advice());
    ForgottenTerms.describe(facts).ifPresent(advice::addFirst);
    List<Remark> remarks = new ArrayList<>();
    // Such answers count as failed, so they can be all that there is to a stall.
    boolean hasStalled = symptom.filter(it -> it.kind() == Symptom.Kind.STALLED).isPresent();
    InvalidAnswers.describe(facts)
        .filter(it -> !worst.doubt().contains(it.toString()))
        .ifPresent(hasStalled ? it -> remarks.add(new Remark.BrokeApi(it)) : advice::add);
    symptom
        .filter(it -> it.kind() == Symptom.Kind.WRONG_RESULT)
        .flatMap(it -> facts.disks().missingSyncs(it.millis()))
        .ifPresent(advice::add);
    List<String> hints =
        Stream.of(
                advice.stream().map(Sentence::toString).toList(),
                worst.details(),
                ExitRules.all(facts, worst.exit()))
            .flatMap(List::stream)
            .toList();
    // What a service has logged stays as it is, so it is added after the nodes have their names.
    List<String> shown = new ArrayList<>(facts.names().in(evidence));
    if (needsErrors(facts, symptom)) {
      ServiceErrors errors = new ServiceErrors(facts);
      shown.addAll(errors.lines());
      errors.remark().ifPresent(remarks::add);
      facts
          .evidence()
          .last(Course.BackAfterReset.class)
          .ifPresent(it -> remarks.add(new Remark.DeadConnections(it.nodes())));
    }
    // Lost data must be on the screen, whichever violation has the headline.
    if (breaches.stream().anyMatch(it -> it.kind() == InvariantChecker.Kind.UNRECOVERABLE)) {
      boolean isQuoted = symptom.filter(it -> it.kind() == Symptom.Kind.EXIT).isPresent();
      remarks.add(new Remark.NoNodeStarts(isQuoted ? Optional.empty() : facts.disks().lastWords()));
    }
    Optional<Headline> headline = accusation.map(it -> it.headline().with(remarks));
    HeadlineText words = facts.words();
    String doubt = facts.named(worst.doubt());
    return new RunVerdict(
        headline.isPresent() ? Status.VIOLATION : Status.UNDECIDED,
        symptom.map(Symptom::code).orElse(worst.code()),
        headline.map(words::line).orElse(doubt),
        headline
            .map(it -> new Summary(words.title(it), words.detail(it)))
            .orElse(new Summary("This run proves nothing.", doubt)),
        shown,
        facts.names().in(hints),
        advice,
        breaches,
        accusation,
        facts);
  }

  /** Returns what a violation looks like to a search; empty for other verdicts. */
  public Optional<Symptom> symptom() {
    return accusation.map(Answer.Accusation::symptom);
  }

  /** An exit and a logged bug have their own words, and a checker its own evidence. */
  private static boolean needsErrors(Facts facts, Optional<Symptom> symptom) {
    return facts.isOfTests()
        && symptom.filter(it -> it.kind() != Symptom.Kind.EXIT).isPresent()
        && facts.evidence().all(BugLine.class).isEmpty();
  }

  public ServiceErrors errors() {
    return new ServiceErrors(facts);
  }

  private static RunVerdict ok(Facts facts) {
    String checked = facts.named(facts.history().report().verdict().reason());
    long healedNanos =
        facts.evidence().last(Recovery.Healed.class).map(Recovery.Healed::time).orElse(0L);
    String wait = SlowComeback.explain(facts, healedNanos, facts.recoveryMillis().orElse(0L));
    String end = facts.named(remarks(facts)) + (wait.isEmpty() ? "" : "." + wait);
    // A page has the numbers of the faults in a table.
    Summary summary = new Summary("No violation.", checked + end);
    String reason = checked + "; " + describeFaults(facts) + end;
    return new RunVerdict(
        Status.OK,
        Status.OK.name(),
        reason,
        summary,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        facts);
  }

  private static String describeFaults(Facts facts) {
    if (facts.plan().faults().isEmpty()) {
      return "no faults";
    }
    List<String> parts = new ArrayList<>();
    Map<String, Integer> counts = facts.effectiveFaults();
    // A storm acts only through its steps, which are counted under their own kinds.
    if (counts.size() > 1) {
      counts.remove(StormFault.KIND.name(), 0);
    }
    counts.forEach((kind, count) -> parts.add(count + " " + kind));
    return "effective faults: " + String.join(", ", parts);
  }

  private static String remarks(Facts facts) {
    return facts.disks().summary().map(text -> "; " + text).orElse("")
        + ExitRules.all(facts, Optional.empty()).stream()
            .map(exit -> "; " + exit)
            .collect(Collectors.joining())
        + (hasClientsUnderFaults(facts) && facts.history().history().doneDuringFaults() == 0
            ? "; nothing was acknowledged while a fault was active"
            : "")
        + facts.recoveryMillis().map(it -> "; recovered in " + it + " ms").orElse("")
        + facts.history().unknownOutcomes()
        + InvalidAnswers.describe(facts).map(text -> "; " + text).orElse("")
        + ForgottenTerms.describe(facts).map(text -> "; but " + text).orElse("");
  }

  private static boolean hasClientsUnderFaults(Facts facts) {
    return !facts.plan().faults().isEmpty() && !facts.isOfTests();
  }

  /** Returns what a supervisor has seen of that fault. */
  public Optional<FaultStory> story() {
    return symptom().flatMap(it -> FaultStory.of(facts, it));
  }

  /** Returns the history, with the result of its check. */
  public HistoryVerdict history() {
    return facts.history();
  }

  private int comparisons() {
    return facts.evidence().last(Course.End.class).map(Course.End::comparisons).orElse(0);
  }

  /** Returns the counts that still matter beside a violation. */
  public List<String> mainCounts() {
    List<String> lines = new ArrayList<>();
    lines.add(history().counts());
    Accounting messages = history().report().accounting();
    if (messages.unaccounted() > messages.lost()
        && history().isOfQueue()
        && facts.drained().filter(it -> !it.problem().isEmpty()).isPresent()) {
      lines.add(
          "The topics were not emptied at the end, so missing messages may still be in them.");
    }
    lines.addAll(testFailures());
    lines.add(describeFaults(facts));
    return lines;
  }

  /** Returns what was counted, in lines for people. */
  public List<String> counts() {
    List<String> lines = mainCounts();
    facts.evidence().all(Cued.Stormed.class).stream()
        .limit(MAX_FAULT_LINES)
        .forEach(it -> lines.add(it.describe()));
    List<FaultOutcome> network = facts.counted();
    network.stream()
        .limit(MAX_FAULT_LINES)
        .map(
            fault ->
                fault.describe()
                    + " "
                    + fault.describeTraffic().orElseThrow()
                    + fault.doubt().map(doubt -> ", but " + doubt).orElse(""))
        .forEach(lines::add);
    if (network.size() > MAX_FAULT_LINES) {
      lines.add(
          "and " + (network.size() - MAX_FAULT_LINES) + " more network faults in verdict.json");
    }
    if (hasClientsUnderFaults(facts)) {
      lines.add("acknowledged while a fault was active: " + history().history().doneDuringFaults());
    }
    lines.addAll(facts.disks().counts());
    lines.addAll(ClockFindings.counts(facts));
    if (comparisons() > 0) {
      lines.add("comparisons of committed entries between nodes: " + comparisons());
    }
    facts.raftCoverage().map(RaftCoverage::sentences).ifPresent(lines::addAll);
    facts.recovery().map(this::describe).ifPresent(lines::add);
    facts
        .evidence()
        .last(Course.LastServed.class)
        .flatMap(Course.LastServed::chokedAt)
        .ifPresent(
            rate ->
                lines.add(
                    "answers took more than a second at %d operations per second, without a fault"
                        .formatted(rate)));
    facts
        .drained()
        .filter(_ -> history().isOfQueue())
        .ifPresent(
            drained ->
                lines.add(
                    "drained "
                        + drained.messages()
                        + " messages"
                        + (drained.problem().isEmpty() ? "" : "; " + drained.problem())));
    return facts.names().in(lines);
  }

  private String describe(Recovery nodes) {
    if (!nodes.succeeded()) {
      return nodes.describe();
    }
    return facts
        .recoveryMillis()
        .map(millis -> new Recovery(millis, true, Optional.empty(), false).describe())
        .orElse("the nodes were ready " + nodes.millis() + " ms after all faults were cleared");
  }

  /** Returns a line for each way in which the user's tests have failed, whatever the verdict. */
  private List<String> testFailures() {
    Map<List<Object>, SeenFailure> alike = new LinkedHashMap<>();
    facts.evidence().all(SeenFailure.class).stream()
        .sorted(Comparator.comparing(SeenFailure::sign).reversed())
        .forEach(
            it -> alike.merge(List.of(it.sign(), it.shape(), it.numbers()), it, SeenFailure::plus));
    List<String> lines = new ArrayList<>();
    for (SeenFailure it : alike.values().stream().limit(MAX_FAULT_LINES).toList()) {
      boolean isAllowed = status == Status.OK && !it.sign().isExcuse();
      lines.add(
          "%s: %s; %s%s"
              .formatted(
                  it.counted(),
                  it.quoted(),
                  it.sign().clause,
                  isAllowed ? ", but tests may fail until the system is back" : ""));
    }
    if (alike.size() > MAX_FAULT_LINES) {
      lines.add("and " + (alike.size() - MAX_FAULT_LINES) + " more failures in verdict.json");
    }
    return lines;
  }

  /** Returns the kinds of everything that was wrong, such as {@code LOST}. */
  public List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    history().report().violations().forEach(each -> kinds.add(each.kind().name()));
    breaches.forEach(each -> kinds.add(each.kind().name()));
    return kinds.stream().distinct().toList();
  }

  /** Returns the user's tests and assertions that have failed. */
  public List<String> failures() {
    return history().report().violations().stream()
        .filter(_ -> facts.isOfTests())
        .map(Violation::topic)
        .toList();
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("verdict", status.name());
    map.put("reason", reason);
    map.put("headline", Json.fields(summary));
    map.put("kinds", kinds());
    map.put("evidence", evidence);
    map.put("hints", hints);
    if (facts.isOfTests() && status == Status.VIOLATION) {
      map.put("service_errors", errors().lines());
      map.put("fault_time", ServiceErrors.sinceNanos(facts));
    }
    if (facts.isOfTests()) {
      map.put(
          "test_failures",
          facts.evidence().all(SeenFailure.class).stream().map(SeenFailure::asMap).toList());
    }
    story()
        .ifPresent(
            it -> map.put("fault_story", Json.object("node", it.node(), "lines", it.lines())));
    map.put("operations", (long) history().history().operations().size());
    map.put("faults", new LinkedHashMap<>(facts.effectiveFaults()));
    map.put("network_faults", facts.counted().stream().map(RunVerdict::asMap).toList());
    map.put("disk_losses", facts.disks().lossesAsMaps());
    map.put("exits", ExitRules.asMaps(facts));
    map.put("stretches_compared", (long) comparisons());
    facts
        .recovery()
        .ifPresent(
            recovery -> {
              map.put("recovered", recovery.succeeded());
              map.put("recovery_ms", facts.recoveryMillis().orElse(recovery.millis()));
              map.put("recovery_trouble", facts.named(recovery.problem()));
            });
    facts
        .drained()
        .ifPresent(
            drained -> {
              map.put("drained", (long) drained.messages());
              map.put("drain_trouble", drained.problem());
            });
    map.put(
        "findings",
        breaches.stream()
            .map(
                each ->
                    Map.of(
                        "kind", each.kind().name(),
                        "explanation", facts.named(each.explanation()),
                        "time", each.time()))
            .toList());
    Map<String, Object> checked = history().asMap();
    map.put("violations", checked.get("violations"));
    map.put("accounting", checked.get("accounting"));
    map.put("lost_write", history().worst().filter(history()::isLostWrite).isPresent());
    facts.raftCoverage().ifPresent(it -> map.put("raft_rules", it.asMap()));
    map.putAll(history().report().details());
    return map;
  }

  private static Map<String, Object> asMap(FaultOutcome fault) {
    Map<String, Object> map =
        Json.object(
            "kind", fault.name(), "nodes", String.join(" ", fault.victims()), "time", fault.time());
    map.putAll(Json.fields(fault.traffic().orElseThrow()));
    return map;
  }
}
