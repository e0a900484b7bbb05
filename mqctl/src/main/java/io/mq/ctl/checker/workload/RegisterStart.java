package io.mq.ctl.checker.workload;

import static io.mq.shared.check.LinearizationSearch.seenValue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Model.Register;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks registers from the value with which they start. Ours start empty. A Jepsen history does
 * not record that value, and for Knossos a read of nil has not found out anything. So without the
 * option {@code initial}, such a history is convicted only if no start value explains it, even when
 * its reads of nil are ignored.
 */
final class RegisterStart {

  private RegisterStart() {}

  static void check(History history, Findings findings) {
    Map<String, String> options = history.header().options();
    Map<String, List<Operation>> keys = Workload.byKey(history);
    // To a register, a delete is the write of nothing.
    keys.values()
        .forEach(operations ->
            operations.replaceAll(
                it -> RegisterWorkload.DELETE.is(it) ? it.with("write", null, null) : it));
    boolean readsText = options.containsKey(Options.JEPSEN) && readNumbersFromText(keys);
    checkFromStart(keys, options, findings);
    if (readsText) {
      findings.undecided(
          "the history is linearizable only if a read of text, such as \"4\", has found the number"
              + " 4, which Knossos does not assume; let the client parse what it reads");
    }
  }

  /**
   * Replaces results such as "4" by their numbers, unless a client has stored text. Clients of
   * stores that hold only text often do not parse it, which is no fault of the store.
   *
   * @return true if any was replaced
   */
  private static boolean readNumbersFromText(Map<String, List<Operation>> keys) {
    List<Operation> all = keys.values().stream().flatMap(List::stream).toList();
    if (all.stream().anyMatch(RegisterStart::storesText)
        || all.stream().allMatch(operation -> parsed(operation).equals(operation))) {
      return false;
    }
    keys.replaceAll((_, operations) -> operations.stream().map(RegisterStart::parsed).toList());
    return true;
  }

  private static boolean storesText(Operation operation) {
    Object value = operation.argument();
    return operation.kind() != Operation.Kind.READ
        && (value instanceof String
            || Values.elements(value).stream().anyMatch(String.class::isInstance));
  }

  private static Operation parsed(Operation operation) {
    return operation.kind() == Operation.Kind.READ && operation.result() instanceof String text
        ? operation.with(operation.f(), operation.argument(), Values.ofText(text))
        : operation;
  }

  private static void checkFromStart(
      Map<String, List<Operation>> keys, Map<String, String> options, Findings findings) {
    if (options.containsKey(Options.INITIAL)) {
      adopt(check(keys, Options.initial(options), true, findings.settings()), findings);
      return;
    }
    CheckReport fromEmpty = check(keys, null, true, findings.settings());
    if (fromEmpty.violations().isEmpty() || !options.containsKey(Options.JEPSEN)) {
      adopt(fromEmpty, findings);
    } else {
      tryOtherStarts(keys, findings);
    }
  }

  private static CheckReport check(
      Map<String, List<Operation>> keys, Object initial, boolean isKnown, CheckSettings settings) {
    Findings findings = new Findings(settings.withMinimum(0));
    RegisterChecker checker = new RegisterChecker(settings, new Register(true, initial), isKnown);
    keys.forEach((key, operations) -> checker.check(key, operations, findings));
    return findings.report(List.of(), "");
  }

  private static void adopt(CheckReport report, Findings findings) {
    report.violations().forEach(findings::violation);
    if (report.verdict() instanceof Verdict.Undecided(Sentence why)) {
      findings.undecided(why);
    }
  }

  private static void tryOtherStarts(Map<String, List<Operation>> all, Findings findings) {
    Map<String, List<Operation>> keys = new LinkedHashMap<>(all);
    keys.replaceAll((_, operations) -> operations.stream().filter(o -> !readsNil(o)).toList());
    CheckReport best = check(keys, null, false, findings.settings());
    if (best.verdict() instanceof Verdict.Ok) {
      findings.undecided(
          "the history is linearizable only without its reads of nil, which Knossos takes to mean"
              + " that the value is unknown; if nil means empty, give --initial nil");
      return;
    }
    // A start value that explains the history must explain each key that an empty start does not.
    Set<Object> starts =
        best.violations().isEmpty()
            ? Set.of()
            : firstSeen(keys.get(best.violations().getFirst().topic()));
    for (Object start : starts) {
      CheckReport report = check(keys, start, false, findings.settings());
      if (report.verdict() instanceof Verdict.Ok) {
        findings.undecided(
            ("the history is linearizable if each register starts at %s, but not if it starts"
                    + " empty; say which is right with --initial")
                .formatted(Values.show(start)));
        return;
      }
      best = firstFailure(report) > firstFailure(best) ? report : best;
    }
    // Reporting the start that lasts longest avoids blaming a read of the true start value.
    adopt(best, findings);
  }

  private static boolean readsNil(Operation operation) {
    return operation.kind() == Operation.Kind.READ && operation.result() == null;
  }

  /** Returns the values that operations saw or expected before any of them had succeeded. */
  private static Set<Object> firstSeen(List<Operation> operations) {
    Set<Object> values = new LinkedHashSet<>();
    long firstSuccess = Operation.NEVER;
    for (Operation operation : operations) {
      if (operation.outcome() != Outcome.FAIL && operation.callIndex() < firstSuccess) {
        values.add(seenValue(operation));
        firstSuccess = Math.min(firstSuccess, operation.returnIndex());
      }
    }
    values.remove(null);
    return values;
  }

  private static long firstFailure(CheckReport report) {
    return report.violations().stream()
        .flatMap(violation -> violation.operations().stream())
        .filter(operation -> operation.outcome() == Outcome.OK)
        .mapToLong(Operation::returnIndex)
        .min()
        .orElse(Operation.NEVER);
  }
}
