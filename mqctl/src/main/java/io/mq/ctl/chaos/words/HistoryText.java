package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.Accounting;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The words for what the checker of a workload has found in a history. */
public record HistoryText(HistoryVerdict checked) {

  /** Returns {@code FILE: OK ...}, {@code FILE: VIOLATION ...} or {@code FILE: UNDECIDED ...}. */
  public String line(Path file) {
    Verdict verdict =
        checked.worst().<Verdict>map(Verdict.Violated::new).orElse(checked.report().verdict());
    return file + ": " + verdict.line() + unknownOutcomes().map(it -> "; " + it).orElse("");
  }

  /** An OK proves less the more outcomes are unknown. For a test, that only means cancelled. */
  Optional<String> unknownOutcomes() {
    boolean matters =
        checked.report().verdict() instanceof Verdict.Ok && !TestsWorkload.wrote(checked.history());
    long unknown = matters ? count(Outcome.UNKNOWN) : 0;
    return unknown == 0
        ? Optional.empty()
        : Optional.of(unknown + (unknown == 1 ? " outcome was" : " outcomes were") + " unknown");
  }

  /** Returns the operations that prove the violation, and the faults that were active then. */
  public List<String> evidence() {
    if (checked.worst().isEmpty()) {
      return testOutput();
    }
    Violation worst = checked.worst().get();
    List<Operation> shown = Violation.shown(worst.operations(), worst.subHistory());
    List<String> lines = new ArrayList<>();
    shown.forEach(each -> lines.add(Workloads.describe(checked.history(), each)));
    shown.stream()
        .filter(worst.operations()::contains)
        .flatMap(operation -> checked.history().faultsDuring(operation).stream())
        .distinct()
        .limit(Violation.MAX_SHOWN)
        .forEach(fault -> lines.add(describe(fault)));
    remarks(worst).forEach(it -> lines.add(it.toString()));
    lines.addAll(testOutput());
    return lines;
  }

  private static String describe(FaultEvent fault) {
    return "active fault: "
        + fault.action()
        + (fault.node() == null ? "" : " " + fault.node())
        + (fault.detail() == null ? "" : " (" + fault.detail() + ")")
        + " from "
        + Operation.millis(fault.timeNanos());
  }

  /** Returns why the operations of a proof are a violation, and then the remarks on it. */
  List<Sentence> reasoning(Violation worst) {
    List<Sentence> lines = remarks(worst);
    if (!TestsWorkload.wrote(checked.history())) {
      lines.addFirst(Sentence.of("%s: %s", checked.kindOf(worst), worst.sentence()));
    }
    return lines;
  }

  /** Returns the edges of a proof, what is left out of it, and which other kinds were found. */
  private List<Sentence> remarks(Violation worst) {
    List<Sentence> lines = new ArrayList<>();
    worst.cycle().stream().limit(Violation.MAX_SHOWN).forEach(it -> lines.add(it.sentence()));
    if (worst.subHistory().size() > Violation.MAX_SHOWN) {
      lines.add(
          Sentence.of("-o json lists all %d operations of the proof", worst.subHistory().size()));
    }
    Set<Violation.Kind> named = new HashSet<>(List.of(worst.kind()));
    checked.report().violations().stream()
        .filter(more -> named.add(more.kind()))
        .forEach(
            more -> lines.add(Sentence.of("also %s: %s", checked.kindOf(more), more.sentence())));
    return lines;
  }

  /** Returns the output of the user's test that has decided the verdict, if one has. */
  List<String> testOutput() {
    return checked.report().details().get(TestsWorkload.OUTPUT) instanceof List<?> lines
        ? lines.stream().map(line -> "| " + line).toList()
        : List.of();
  }

  /**
   * Returns a summary of all messages, or of the operations if there are none. A missing message
   * may still be in its topic or may have been taken by a get of unknown outcome; it counts as lost
   * only if neither is possible.
   */
  public String counts() {
    if (checked.report().details().get(TestsWorkload.COUNTS) instanceof Map<?, ?> tests) {
      return tests.entrySet().stream()
          .map(count -> count.getValue() + " " + count.getKey())
          .collect(Collectors.joining(", ", "tests: ", ""));
    }
    if (!checked.isOfQueue()) {
      return "operations done: %d, refused: %d, unknown outcomes: %d"
          .formatted(count(Outcome.OK), count(Outcome.FAIL), count(Outcome.UNKNOWN));
    }
    Accounting counts = checked.report().accounting();
    return "puts acknowledged: %d, messages received: %d, empty gets: %d, unknown outcomes: %d; missing: %d (provably lost: %d), duplicated: %d, reordered: %d, never put to their topic: %d"
        .formatted(
            counts.acknowledgedPuts(),
            counts.deliveries(),
            counts.emptyGets(),
            counts.unknownPuts() + counts.unknownGets(),
            counts.unaccounted(),
            counts.lost(),
            counts.duplicated(),
            counts.reordered(),
            counts.phantoms());
  }

  private long count(Outcome outcome) {
    return checked.history().operations().stream().filter(o -> o.outcome() == outcome).count();
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap(Path file) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("file", file.toString());
    map.put("verdict", checked.report().verdict().name());
    map.put(
        "reason",
        checked.report().verdict().reason() + unknownOutcomes().map(it -> "; " + it).orElse(""));
    map.put("truncated", checked.history().truncated());
    map.putAll(findings());
    return map;
  }

  /** Returns the fields that the verdict on a run has too. */
  Map<String, Object> findings() {
    Map<String, Object> map = new LinkedHashMap<>();
    List<Violation> violations = new ArrayList<>(checked.report().violations());
    checked.worst().ifPresent(worst -> Collections.swap(violations, 0, violations.indexOf(worst)));
    map.put("violations", violations.stream().map(it -> asMap(it)).toList());
    map.putAll(checked.report().details());
    if (checked.isOfQueue()) {
      map.put("accounting", asMap(checked.report().accounting()));
    }
    return map;
  }

  private Map<String, Object> asMap(Violation violation) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("kind", checked.kindOf(violation));
    map.put("topic", violation.topic());
    map.put("explanation", violation.explanation());
    map.put("ops", violation.operations().stream().map(Operation::op).toList());
    map.put("sub_history", violation.subHistory().stream().map(Operation::op).toList());
    if (!violation.cycle().isEmpty()) {
      map.put("cycle", violation.cycle().stream().map(HistoryText::asMap).toList());
    }
    return map;
  }

  private static Map<String, Object> asMap(Violation.Edge it) {
    String sentence = it.sentence().toString();
    return Json.object("from", it.from(), "to", it.to(), "kind", it.kind(), "sentence", sentence);
  }

  private static Map<String, Object> asMap(Accounting counts) {
    Map<String, Object> map = new LinkedHashMap<>();
    Json.fields(counts)
        .forEach((name, value) ->
            map.put(name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT), value));
    return map;
  }
}
