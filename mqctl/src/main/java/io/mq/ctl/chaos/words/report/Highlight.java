package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.words.Wording;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A violation or a broken invariant, from {@code verdict.json}.
 *
 * @param kind such as {@code two leaders}
 * @param topic empty if it concerns the nodes
 * @param atNanos when it was certain
 * @param operations the evidence; empty if it concerns the nodes
 * @param cycle the edges among the operations, as in the file; empty for other findings
 */
record Highlight(
    String kind,
    String topic,
    String explanation,
    long atNanos,
    List<Operation> operations,
    List<Map<String, Object>> cycle) {

  /** Returns the first finding of each kind, the worst first. */
  static List<Highlight> read(JsonObject verdict, History history, Wording wording)
      throws IOException {
    Map<Long, Operation> operations =
        history.operations().stream().collect(Collectors.toMap(Operation::op, Function.identity()));
    List<Highlight> all = new ArrayList<>();
    for (JsonObject violation : verdict.objects("violations")) {
      List<Operation> named = select(violation, "ops", operations);
      List<Operation> proof =
          Stream.concat(named.stream(), select(violation, "sub_history", operations).stream())
              .distinct()
              .toList();
      List<Operation> evidence = Violation.shown(named, proof);
      long end = evidence.stream().mapToLong(Operation::endNanos).max().orElse(0);
      boolean isLost = all.isEmpty() && verdict.truth("lost_write", false);
      String name = isLost ? "LOST_WRITE" : violation.text("kind");
      all.add(of(name, violation, end, evidence, wording));
    }
    for (JsonObject breach : verdict.objects("findings")) {
      all.add(of(breach.text("kind"), breach, breach.number("time", 0), List.of(), wording));
    }
    Map<String, Highlight> first = new LinkedHashMap<>();
    all.forEach(finding -> first.putIfAbsent(finding.kind(), finding));
    return List.copyOf(first.values());
  }

  private static Highlight of(
      String name, JsonObject json, long nanos, List<Operation> evidence, Wording wording)
      throws IOException {
    // Names such as G2-item stay as the literature spells them.
    String kind = name.matches("[A-Z_]+") ? name.toLowerCase(Locale.ROOT).replace('_', ' ') : name;
    return new Highlight(
        kind,
        wording.shortKeys(json.text("topic", "")),
        wording.shortKeys(json.text("explanation", "")),
        nanos,
        evidence,
        json.objects("cycle").stream().map(JsonObject::fields).toList());
  }

  private static List<Operation> select(
      JsonObject violation, String field, Map<Long, Operation> operations) {
    return violation.fields().get(field) instanceof List<?> numbers
        ? numbers.stream().filter(operations::containsKey).map(operations::get).toList()
        : List.of();
  }
}
