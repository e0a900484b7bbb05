package io.mq.ctl.chaos.workload;

import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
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
 */
record SecondOpinion(History history, UnaryOperator<String> doubt) {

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
          options.containsKey(Options.INITIAL) ? Optional.empty() : ofTransactions(history);
      default -> Optional.empty();
    };
  }

  private static Optional<SecondOpinion> ofTransactions(History history) {
    return TransactionStart.guess(history)
        .map(
            start ->
                new SecondOpinion(
                    TransactionStart.asEmpty(history, start),
                    _ ->
                        ("reads found %s, which no transaction wrote; that is an anomaly unless"
                             + " each register starts with it; say which is right with --initial")
                            .formatted(Values.show(start))));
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
            .map(
                o ->
                    switch (o.f()) {
                      case "add", "enqueue" ->
                          o.outcome() == Outcome.FAIL ? o.withoutResponse() : o;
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
