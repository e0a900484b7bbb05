package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.SavedFaults;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.chaos.words.StoryText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.checker.txn.Transactions;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The data of a report, as JSON.
 *
 * @param journal what happened; see {@link RunJournal}
 * @param run everything else, as {@code report.js} expects it; times are in milliseconds
 */
record ReportData(String journal, String run) {

  /** The page cannot draw more at once. */
  private static final int MAX_OPERATIONS = 40_000;

  /** The page knows outcomes by their place here. */
  private static final List<Operation.Outcome> OUTCOMES = List.of(Operation.Outcome.values());

  /** The clients of the load; others only prepare and drain the topics. */
  private static final Pattern LOAD = Pattern.compile("[crx][0-9]+");

  static ReportData read(RunFolder folder) throws IOException {
    History history = HistoryReader.read(folder.history());
    JsonObject verdict = folder.readVerdict();
    RunEvents events = folder.readEvents();
    Evidence evidence = Files.exists(folder.evidence()) ? EvidenceFile.read(folder) : Evidence.NONE;
    NodeNames names = Course.Name.all(evidence.all(Course.Name.class));
    List<Exit> exits = evidence.all(Exit.class);
    Wording wording = new Wording(history, names, SentMessages.started(events));
    List<Highlight> findings = Highlight.read(verdict, history, wording);
    SentMessages messages =
        SentMessages.read(
            folder, SentMessages.started(events), moments(findings, history.faults()));
    List<FaultSpan> spans = SavedFaults.read(history, evidence);
    String journal =
        RunJournal.write(events, exits, history.faults(), spans, findings, messages, wording);
    Map<String, Object> run = new LinkedHashMap<>();
    run.put("name", folder.path().toAbsolutePath().normalize().getFileName().toString());
    addVerdict(run, verdict);
    run.put(
        "story",
        verdict.has("fault_story") ? verdict.object("fault_story").texts("lines") : List.of());
    run.put("states", StateTable.read(folder, wording));
    run.put("log", PageLog.read(folder, verdict));
    run.put("version", verdict.text("system_version", ""));
    run.put("schedule", Files.exists(folder.schedule()) ? Files.readString(folder.schedule()) : "");
    run.put("names", names.byNode());
    run.put("counts", counts(verdict));
    run.put("output", verdict.texts(TestsWorkload.OUTPUT));
    run.put("errors", verdict.texts("service_errors"));
    run.put("faultTime", verdict.number("fault_time", 0) / 1e6);
    run.put("untested", verdict.texts(TestsWorkload.NOT_TESTED));
    run.put("findings", findings.stream().map(it -> asMap(it, wording)).toList());
    run.put("messages", List.of(messages.sorted().size(), messages.total()));
    run.put(
        "syncs",
        Files.exists(folder.syncs())
            ? Json.parse(Files.readString(folder.syncs())).fields()
            : Map.of());
    addOperations(
        run, history, wording, findings.stream().mapToLong(Highlight::atNanos).max().orElse(0));
    return new ReportData(journal, Json.write(run));
  }

  private static void addVerdict(Map<String, Object> run, JsonObject verdict) throws IOException {
    run.put("verdict", verdict.text("verdict", ""));
    run.put(
        "headline",
        verdict.has("headline")
            ? verdict.object("headline").fields()
            : Json.object("title", "The run did not finish.", "detail", ""));
    run.put("command", verdict.has("run") ? command(verdict) : "");
    run.put(
        "dataCommand", verdict.has("run") ? verdict.object("run").text("data_command", "") : "");
    run.put("told", verdict.has("story") ? verdict.object("story").fields() : null);
  }

  private static String command(JsonObject verdict) throws IOException {
    JsonObject run = verdict.object("run");
    String command = run.text("command", "");
    List<String> others = RunSpec.unneeded(run);
    return (verdict.text("verdict", "").equals("VIOLATION") ? Repeat.onPage(command) : command)
        + (others.isEmpty()
            ? ""
            : "\n# Variables that were set, and may matter: " + String.join(", ", others));
  }

  /** Returns when something went wrong, or else when faults began. */
  private static List<Long> moments(List<Highlight> findings, List<FaultEvent> faults) {
    List<Long> moments = new ArrayList<>();
    for (Highlight finding : findings) {
      moments.add(finding.atNanos());
      finding.operations().forEach(operation -> moments.add(operation.callNanos()));
    }
    if (moments.isEmpty()) {
      faults.forEach(fault -> moments.add(fault.timeNanos()));
    }
    return moments;
  }

  private static Map<String, Object> asMap(Highlight finding, Wording wording) {
    Map<String, String> members = new LinkedHashMap<>();
    if (!finding.cycle().isEmpty()) {
      finding.operations().forEach(it -> members.put(Transactions.name(it), sentence(wording, it)));
    }
    return Json.object(
        "kind",
        finding.kind(),
        "topic",
        finding.topic(),
        "says",
        finding.explanation(),
        "cycle",
        finding.cycle(),
        "members",
        members,
        "operations",
        finding.operations().stream().map(Operation::op).toList());
  }

  private static Map<String, Object> counts(JsonObject verdict) throws IOException {
    Map<String, Object> counts = new LinkedHashMap<>();
    for (String field : List.of(TestsWorkload.COUNTS, "accounting", "faults")) {
      String prefix = field.equals(TestsWorkload.COUNTS) ? "tests " : "";
      if (verdict.has(field)) {
        verdict
            .object(field)
            .fields()
            .forEach((name, count) -> counts.put(prefix + name.replace('_', ' '), count));
      }
    }
    counts.values().removeIf(count -> !(count instanceof Long));
    return counts;
  }

  private static void addOperations(
      Map<String, Object> run, History history, Wording wording, long lastFindingNanos) {
    List<Operation> all = history.operations();
    int step = Math.max(1, (all.size() + MAX_OPERATIONS - 1) / MAX_OPERATIONS);
    List<Object> operations = new ArrayList<>();
    for (int i = 0; i < all.size(); i += step) {
      Operation operation = all.get(i);
      double from = millis(operation.callNanos());
      operations.add(
          List.of(
              from,
              millis(operation.endNanos()) - from,
              OUTCOMES.indexOf(operation.outcome()),
              sentence(wording, operation)));
    }
    run.put("operations", operations);
    run.put("sampled", step);
    long endNanos = all.stream().mapToLong(Operation::endNanos).reduce(lastFindingNanos, Math::max);
    // One microsecond more, so that rounding never puts the last answer after the end.
    run.put("end", millis(endNanos + 1_000));
    Stream<Operation> ofLoad = all.stream().filter(it -> LOAD.matcher(client(it)).matches());
    run.put("workload", millis(ofLoad.mapToLong(Operation::endNanos).max().orElse(0)));
  }

  /** Maps {@code c3.1} to {@code c3}: a client continues under a new name after a timeout. */
  static String client(Operation operation) {
    return operation.process().replaceFirst("\\.[0-9]+$", "");
  }

  /** Returns a text such as {@code c3 put m7 to orders on n1: ok}. */
  static String sentence(Wording wording, Operation operation) {
    String text = new StoryText(wording).operation(operation);
    return TestsWorkload.wrote(wording.history()) ? text : client(operation) + " " + text;
  }

  private static double millis(long nanos) {
    return Math.round(nanos / 1e3) / 1e3;
  }
}
