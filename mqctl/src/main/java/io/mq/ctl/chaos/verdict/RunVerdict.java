package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.files.SentMessages;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.ctl.chaos.verdict.InvariantChecker.Kind;
import io.mq.ctl.chaos.verdict.Timeline.Leader;
import io.mq.ctl.chaos.workload.Generator.Drained;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdict on a run.
 *
 * @param reason one sentence
 * @param summary the same in parts, for pages
 * @param evidence lines that prove a violation
 * @param hints what the messages of the nodes tell about its cause, in lines
 */
public record RunVerdict(
    Status status,
    String reason,
    Summary summary,
    List<String> evidence,
    List<String> hints,
    HistoryVerdict history,
    Facts facts) {

  /**
   * The verdict for a page.
   *
   * @param title a short sentence
   * @param detail what stands below it; may be empty
   */
  public record Summary(String title, String detail) {

    private static Summary of(Breach breach) {
      if (breach.kind() == Kind.UNRECOVERABLE) {
        return new Summary(
            "No node starts again after a power loss.",
            "What was acknowledged can no longer be read.");
      }
      String words = breach.kind().name().replace('_', ' ');
      return new Summary(words.charAt(0) + words.substring(1).toLowerCase(Locale.ROOT) + ".", "");
    }
  }

  /** The result of a run. */
  public enum Status {
    /** No violation, although faults had an effect. */
    OK,
    VIOLATION,
    /** No violation, but too little evidence for OK. */
    UNDECIDED
  }

  /**
   * What is known about a run apart from its history.
   *
   * @param faults the outcome of each fault
   * @param comparisons how often the committed entries of two nodes were compared
   * @param recovery empty if the run did not get that far
   * @param drained empty if the run did not get that far
   * @param chokedAt operations per second at which the system became slow without any fault
   * @param interrupted when the run was interrupted, if it was
   * @param disks what happened on the disks of other programs
   * @param clocks what happened to their clocks
   */
  public record Facts(
      Schedule schedule,
      List<Nemesis.Result> faults,
      List<Breach> breaches,
      int comparisons,
      Optional<Recovery> recovery,
      Optional<Drained> drained,
      OptionalInt chokedAt,
      Optional<String> interrupted,
      DiskFindings disks,
      ClockFindings clocks) {

    /** Counts the faults that had an effect, by kind. */
    public Map<String, Integer> effectiveFaults() {
      Map<String, Integer> counts = new LinkedHashMap<>();
      schedule.faults().forEach(plan -> counts.putIfAbsent(plan.name(), 0));
      faults.forEach(
          fault -> counts.merge(fault.plan().name(), fault.hadEffect() ? 1 : 0, Integer::sum));
      return counts;
    }

    /** Returns why no fault of the network had an effect, if some were tried. */
    private Optional<String> ineffectiveNetwork() {
      List<Nemesis.Result> network =
          faults.stream()
              .filter(
                  fault -> fault.evidence().isPresent() || fault.plan().kind().has(Impact.LINKS))
              .toList();
      return network.stream().anyMatch(Nemesis.Result::hadEffect)
          ? Optional.empty()
          : network.stream()
              .map(
                  fault ->
                      fault.evidence().isPresent()
                          ? "no traffic between the nodes met one"
                          : fault.problem())
              .filter(problem -> !problem.isEmpty())
              .findFirst()
              .map(problem -> "no network fault had any effect: " + problem);
    }

    private Optional<String> unprovenFault() {
      return faults.stream()
          .flatMap(
              fault -> fault.doubt().map(doubt -> fault.name() + " is unproven: " + doubt).stream())
          .findFirst();
    }

    /** Returns the network faults whose traffic was counted, in the order of their beginnings. */
    private List<Nemesis.Result> counted() {
      return faults.stream()
          .filter(fault -> fault.evidence().isPresent())
          .sorted(Comparator.comparingLong(Nemesis.Result::nanos))
          .toList();
    }

    /** Returns a sentence if the run may have been unfair to the system before a violation. */
    private Optional<String> slowCatchUp(Scene scene) {
      return faults.stream()
          .filter(fault -> fault.nanos() <= scene.toNanos())
          .filter(fault -> fault.nanos() >= scene.fromNanos() - Cause.AFTERMATH_NANOS)
          .flatMap(
              fault -> {
                // Stopping the node that is behind takes no further copy of the data away.
                List<NodeId> others = new ArrayList<>(fault.behind());
                others.removeAll(fault.victims());
                return others.isEmpty() || !fault.hasActed()
                    ? Stream.empty()
                    : Stream.of(
                        "The test may have been too fast: it stopped %s while %s may still have been catching up after a restart."
                            .formatted(Nemesis.names(fault.victims()), Nemesis.names(others)));
              })
          .findFirst();
    }

    private Optional<String> ineffectiveFaults() {
      return schedule.faults().isEmpty() || faults.stream().anyMatch(Nemesis.Result::hadEffect)
          ? Optional.empty()
          : Optional.of("no fault had any effect, so the run proves nothing");
    }

    private String describeFaults() {
      if (schedule.faults().isEmpty()) {
        return "no faults";
      }
      List<String> parts = new ArrayList<>();
      effectiveFaults().forEach((kind, count) -> parts.add(count + " " + kind));
      return "effective faults: " + String.join(", ", parts);
    }
  }

  private static final int MAX_LEADERS = 10;
  private static final int MAX_FAULT_LINES = 30;

  /**
   * Judges a run.
   *
   * @throws IOException if its history cannot be read
   */
  public static RunVerdict judge(RunFolder folder, Facts facts, int minimumAcknowledged)
      throws IOException {
    CheckSettings settings = CheckSettings.DEFAULT.withMinimum(minimumAcknowledged);
    HistoryVerdict history = HistoryVerdict.check(folder.history(), settings);
    if (facts.clocks().doubt().isPresent()) {
      return withoutViolation(history, facts, facts.clocks().doubt());
    }
    Optional<TestVerdict> ofTests = TestVerdict.of(history, facts);
    return ofTests.isPresent() ? ofTests.get().verdict() : judge(folder, history, facts);
  }

  private static RunVerdict judge(RunFolder folder, HistoryVerdict history, Facts facts)
      throws IOException {
    List<JsonObject> events = folder.readEvents();
    Timeline timeline = Timeline.of(events, history.history().faults());
    List<String> evidence = new ArrayList<>();
    List<String> hints = new ArrayList<>();
    List<Breach> breaches = new ArrayList<>(facts.breaches());
    String reason;
    Summary summary;
    Optional<Breach> failure =
        breaches.stream().filter(breach -> breach.kind() == Kind.PROGRAM_FAILED).findFirst();
    if (failure.isPresent()) {
      // Whatever else is wrong may follow from it.
      breaches.remove(failure.get());
      reason = failure.get().describe();
      summary = Summary.of(failure.get());
      history
          .worst()
          .ifPresent(worst -> evidence.add("also " + new Verdict.Violated(worst).reason()));
    } else if (history.worst().isPresent()) {
      Violation worst = history.worst().get();
      Scene scene = Scene.of(worst, history.history());
      List<FaultSpan> faults = FaultSpan.of(history.history().faults(), facts.faults());
      Cause cause = Cause.find(scene, timeline, faults, facts.disks());
      Headline headline = new Headline(history, worst, cause.phrase());
      String caveat =
          (cause.explanation() + facts.slowCatchUp(scene).map(text -> " " + text).orElse(""))
              .strip();
      hints.addAll(cause.details());
      reason = (headline.sentence() + " " + caveat).strip();
      summary = summary(headline, caveat);
      evidence.add(new Verdict.Violated(worst).reason());
      evidence.addAll(history.evidence());
      evidence.addAll(
          leaders(
              timeline,
              scene.fromNanos(),
              worst.operations().stream().mapToLong(Operation::endNanos).max().orElseThrow()));
      hints.addAll(MessageEvidence.read(folder, events, timeline, worst).explain(worst));
    } else if (!breaches.isEmpty()) {
      Breach first = breaches.removeFirst();
      reason = first.describe();
      summary = Summary.of(first);
      if (first.kind() == Kind.UNRECOVERABLE) {
        hints.addAll(facts.disks().lastLosses());
      }
      evidence.addAll(leaders(timeline, first.nanos(), first.nanos()));
    } else {
      int nodes = timeline.nodes().size();
      boolean needsNoNetwork = needsNoNetwork(folder, events, facts, timeline);
      return withoutViolation(history, facts, doubt(history, facts, nodes, needsNoNetwork));
    }
    breaches.forEach(more -> evidence.add("also " + more.describe()));
    return new RunVerdict(Status.VIOLATION, reason, summary, evidence, hints, history, facts);
  }

  /** Returns the verdict on this run if its outcome may be mqctl's own doing. */
  public RunVerdict voidedBy(String reason) {
    return withoutViolation(history, facts, Optional.of(reason));
  }

  private static Summary summary(Headline headline, String caveat) {
    return new Summary(
        headline.title() + ".",
        Stream.of(headline.counts(), caveat)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(". ")));
  }

  private static RunVerdict withoutViolation(
      HistoryVerdict history, Facts facts, Optional<String> doubt) {
    if (doubt.isPresent()) {
      Summary summary = new Summary("This run proves nothing.", doubt.get());
      return new RunVerdict(
          Status.UNDECIDED, doubt.get(), summary, history.evidence(), List.of(), history, facts);
    }
    // A page has the numbers of the faults in a table.
    String checked = history.report().verdict().reason();
    Summary summary = new Summary("No violation.", checked + remarks(history, facts));
    String reason = checked + "; " + facts.describeFaults() + remarks(history, facts);
    return new RunVerdict(Status.OK, reason, summary, List.of(), List.of(), history, facts);
  }

  /** Returns who led in a period. A single node leads nothing. */
  private static List<String> leaders(Timeline timeline, long from, long to) {
    List<Leader> all = timeline.nodes().size() == 1 ? List.of() : timeline.leadersDuring(from, to);
    List<String> lines = new ArrayList<>();
    all.stream().limit(MAX_LEADERS).map(Leader::describe).forEach(lines::add);
    if (all.size() > MAX_LEADERS) {
      lines.add("and " + (all.size() - MAX_LEADERS) + " more leaders");
    }
    return lines;
  }

  /**
   * Returns true if the nodes were partitioned, but never sent each other anything. That is known
   * only where mqctl carries all messages. Such nodes, for example a good generator of ids, have
   * passed the test although no partition held anything back.
   */
  private static boolean needsNoNetwork(
      RunFolder folder, List<JsonObject> events, Facts facts, Timeline timeline)
      throws IOException {
    if (!Files.exists(folder.messages())
        || facts.counted().isEmpty()
        || facts.faults().stream()
            .anyMatch(fault -> fault.hadEffect() || !fault.plan().name().equals("partition"))) {
      return false;
    }
    List<Long> beginnings = facts.faults().stream().map(Nemesis.Result::nanos).toList();
    return SentMessages.read(folder, SentMessages.started(events), beginnings).sorted().stream()
        .noneMatch(
            sent ->
                timeline.nodes().containsAll(List.of(sent.from(), sent.to()))
                    && !sent.from().equals(sent.to()));
  }

  /** Returns why the run proves nothing, if so (lesson 44). */
  private static Optional<String> doubt(
      HistoryVerdict history, Facts facts, int nodes, boolean needsNoNetwork) {
    if (facts.interrupted().isPresent()) {
      return facts.interrupted();
    }
    if (facts.faults().stream().anyMatch(fault -> !fault.escape().isEmpty())) {
      return facts.unprovenFault(); // A node that cannot be restarted only follows from that.
    }
    if (TestsWorkload.wrote(history.history())
        && facts.faults().isEmpty()
        && history.report().verdict() instanceof Verdict.Undecided(String reason)) {
      return Optional.of(reason); // It says why the run ended before its faults.
    }
    boolean isDataWhole =
        facts.drained().filter(each -> each.problem().isEmpty()).isPresent()
            && !(history.report().verdict() instanceof Verdict.Undecided);
    Optional<String> ofDisks =
        facts.disks().refusal(isDataWhole).or(() -> facts.disks().doubt(facts.schedule()));
    if (ofDisks.isPresent()) {
      return ofDisks;
    }
    Optional<Recovery> failedRecovery = facts.recovery().filter(each -> !each.succeeded());
    if (failedRecovery.isPresent()) {
      return Optional.of("the cluster " + describe(failedRecovery.get()));
    }
    Optional<Drained> failedDrain = facts.drained().filter(each -> !each.problem().isEmpty());
    if (failedDrain.isPresent()) {
      return Optional.of(failedDrain.get().problem());
    }
    if (history.report().verdict() instanceof Verdict.Undecided(String reason)) {
      return Optional.of(reason);
    }
    if (needsNoNetwork) {
      return facts.unprovenFault();
    }
    Optional<String> network = nodes == 1 ? Optional.empty() : facts.ineffectiveNetwork();
    return facts
        .unprovenFault()
        .or(() -> network)
        .or(facts::ineffectiveFaults)
        .or(() -> TestVerdict.unmetFaults(history, facts));
  }

  private static String describe(Recovery recovery) {
    return recovery.succeeded()
        ? "recovered in " + recovery.millis() + " ms after all faults were cleared"
        : "did not recover within "
            + recovery.millis()
            + " ms after all faults were cleared: "
            + recovery.problem();
  }

  private static String remarks(HistoryVerdict history, Facts facts) {
    return facts.disks().summary().map(text -> "; " + text).orElse("")
        + (!facts.schedule().faults().isEmpty()
                && history.history().doneDuringFaults() == 0
                && !TestsWorkload.wrote(history.history())
            ? "; nothing was acknowledged while a fault was active"
            : "")
        + facts.recovery().map(it -> "; recovered in " + it.millis() + " ms").orElse("");
  }

  /** Returns what was counted, in lines for people. */
  public List<String> counts() {
    List<String> lines = new ArrayList<>();
    lines.add(history.counts());
    lines.add(facts.describeFaults());
    List<Nemesis.Result> network = facts.counted();
    network.stream()
        .limit(MAX_FAULT_LINES)
        .map(
            fault ->
                fault.name()
                    + " "
                    + fault.traffic().orElseThrow()
                    + fault.doubt().map(doubt -> ", but " + doubt).orElse(""))
        .forEach(lines::add);
    if (network.size() > MAX_FAULT_LINES) {
      lines.add(
          "and " + (network.size() - MAX_FAULT_LINES) + " more network faults in verdict.json");
    }
    if (!facts.schedule().faults().isEmpty() && !TestsWorkload.wrote(history.history())) {
      lines.add("acknowledged while a fault was active: " + history.history().doneDuringFaults());
    }
    lines.addAll(facts.disks().counts());
    lines.addAll(facts.clocks().counts());
    if (facts.comparisons() > 0) {
      lines.add("comparisons of committed entries between nodes: " + facts.comparisons());
    }
    facts.recovery().map(RunVerdict::describe).ifPresent(lines::add);
    facts
        .chokedAt()
        .ifPresent(
            rate ->
                lines.add(
                    "answers took more than a second at %d operations per second, without a fault"
                        .formatted(rate)));
    facts
        .drained()
        .filter(_ -> history.isOfQueue())
        .ifPresent(
            drained ->
                lines.add(
                    "drained "
                        + drained.messages()
                        + " messages"
                        + (drained.problem().isEmpty() ? "" : "; " + drained.problem())));
    return lines;
  }

  /** Returns the kinds of everything that was wrong, such as {@code LOST}. */
  public List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    history.report().violations().forEach(each -> kinds.add(each.kind().name()));
    facts.breaches().forEach(each -> kinds.add(each.kind().name()));
    return kinds.stream().distinct().toList();
  }

  /** Returns the user's tests and assertions that have failed. */
  public List<String> failures() {
    return history.report().violations().stream()
        .filter(_ -> TestsWorkload.wrote(history.history()))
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
    map.put("operations", (long) history.history().operations().size());
    map.put("faults", new LinkedHashMap<>(facts.effectiveFaults()));
    map.put("network_faults", facts.counted().stream().map(RunVerdict::asMap).toList());
    map.put("disk_losses", facts.disks().lossesAsMaps());
    map.put("stretches_compared", (long) facts.comparisons());
    facts
        .recovery()
        .ifPresent(
            recovery -> {
              map.put("recovered", recovery.succeeded());
              map.put("recovery_ms", recovery.millis());
              map.put("recovery_trouble", recovery.problem());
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
        facts.breaches().stream()
            .map(
                each ->
                    Map.of(
                        "kind", each.kind().name(),
                        "explanation", each.explanation(),
                        "time", each.nanos()))
            .toList());
    Map<String, Object> checked = history.asMap();
    map.put("violations", checked.get("violations"));
    map.put("accounting", checked.get("accounting"));
    map.putAll(history.report().details());
    return map;
  }

  private static Map<String, Object> asMap(Nemesis.Result fault) {
    Map<String, Object> map =
        Json.object(
            "kind",
            fault.plan().name(),
            "nodes",
            Nemesis.names(fault.victims()),
            "time",
            fault.nanos());
    map.putAll(Json.fields(fault.evidence().orElseThrow()));
    return map;
  }
}
