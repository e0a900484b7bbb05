package io.mq.ctl.checker.workload;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A history of Jepsen as Jepsen's own checker reads it, where that is more lenient than we are.
 * Tests are written for that reading, so a violation that it excuses is left undecided.
 *
 * @param doubt gets the sentence of a violation, and says why it is undecided
 * @param premise if this reading is the likelier one, the sentence that names it in a violation
 */
record SecondOpinion(History history, UnaryOperator<String> doubt, Optional<String> premise) {

  private SecondOpinion(History history, UnaryOperator<String> doubt) {
    this(history, doubt, Optional.empty());
  }

  /** Returns the other reading, if the history has one. */
  static Optional<SecondOpinion> of(History history) {
    Map<String, String> options = history.header().options();
    if (!options.containsKey(Options.JEPSEN)) {
      return Optional.empty();
    }
    return switch (history.header().workload()) {
      case "g-set", "set-full", "broadcast" ->
          Optional.of(
              new SecondOpinion(
                  ofElements(history, true),
                  found ->
                      found
                          + " Jepsen accepts that, because it lets a refused addition take effect"
                          + " and demands all elements only of the very last read"));
      case "at-least-once-queue" ->
          Optional.of(
              new SecondOpinion(
                  ofElements(history, false),
                  found ->
                      found + " Jepsen accepts that, because it lets a refused put take effect"));
      case "txn-rw-register" ->
          options.containsKey(Options.INITIAL)
              ? Optional.empty()
              : TransactionStart.guess(history).map(start -> ofTransactions(history, start));
      default -> Optional.empty();
    };
  }

  /** Returns the verdict, given a violation in our own reading and the result of this one. */
  CheckReport weigh(CheckReport own, CheckReport other, CheckSettings settings) {
    if (other.violations().isEmpty()) {
      Findings findings = new Findings(settings);
      findings.undecided(doubt.apply(own.violations().getFirst().explanation()));
      return findings.report(history.operations(), "");
    }
    if (premise.isEmpty()) {
      return own;
    }
    List<Violation> violations = new ArrayList<>(other.violations());
    Violation first = violations.getFirst();
    violations.set(0, first.explained(first.sentence().plus(" %s", premise.get())));
    return new CheckReport(
        new Verdict.Violated(violations.getFirst()),
        List.copyOf(violations),
        other.accounting(),
        other.details());
  }

  private static SecondOpinion ofTransactions(History history, Object start) {
    History.Header own = history.header();
    Map<String, String> options = new HashMap<>(own.options());
    options.put(Options.INITIAL, Values.json(start));
    String value = Values.show(start);
    String doubt =
        "reads found "
            + value
            + ", which no transaction wrote there; that is an anomaly unless each"
            + " register starts with it; say which is right with --initial";
    String premise =
        "This assumes that each register starts with "
            + value
            + "; otherwise reading it is an anomaly.";
    return new SecondOpinion(
        new History(own.with(options), history.operations(), history.faults(), history.truncated()),
        _ -> doubt,
        Optional.of(premise).filter(_ -> TransactionStart.isReadFirst(history, start)));
  }

  private static History ofElements(History history, boolean isSet) {
    Map<String, Operation> lastReads = new HashMap<>();
    for (Operation read : history.operations()) {
      if (read.f().equals("final-read") && read.outcome() == Outcome.OK) {
        lastReads.put(read.topic(), read);
      }
    }
    List<Operation> operations =
        history.operations().stream()
            .map(o ->
                switch (o.f()) {
                  case "add", "enqueue" -> o.outcome() == Outcome.FAIL ? o.withoutResponse() : o;
                  case "final-read" ->
                      isSet && !o.equals(lastReads.get(o.topic()))
                          ? o.with("read", o.argument(), o.result())
                          : o;
                  default -> o;
                })
            .toList();
    return new History(history.header(), operations, history.faults(), history.truncated());
  }
}
