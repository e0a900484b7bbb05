package io.mq.shared.check;

import io.mq.shared.check.Conditions.Condition;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that every topic of a history is linearizable. Topics are checked one by one, because
 * linearizability is local. The time is almost linear in the number of operations if messages are
 * unique. Thread-safe.
 */
public final class QueueChecker {

  /** Larger evidence is not minimized: each step checks all of it again. */
  private static final int MAX_OPERATIONS_TO_MINIMIZE = 200;

  private final CheckSettings settings;

  /** Creates a checker with the default limits. */
  public QueueChecker() {
    this(CheckSettings.DEFAULT);
  }

  /** Creates a checker with these limits. */
  public QueueChecker(CheckSettings settings) {
    this.settings = settings;
  }

  /** Checks a history. */
  public CheckReport check(History history) {
    return check(history.operations());
  }

  /** Checks operations, which must be in the order of their calls. */
  public CheckReport check(List<Operation> operations) {
    Findings findings = new Findings(settings);
    check(operations, findings);
    return findings.report(operations, "all linearizable");
  }

  /** Adds what is wrong with operations to the findings of a larger check. */
  public void check(List<Operation> operations, Findings findings) {
    Map<String, List<Operation>> topics = new LinkedHashMap<>();
    for (Operation operation : operations) {
      topics.computeIfAbsent(operation.topic(), _ -> new ArrayList<>()).add(operation);
    }
    Accounting.Counter accounting = new Accounting.Counter();

    topics.forEach(
        (topic, all) -> {
          TopicHistory history = new TopicHistory(topic, all);
          check(history, findings);
          accounting.add(history);
        });
    findings.account(accounting.total());
  }

  private void check(TopicHistory history, Findings findings) {
    List<Violation> found = new ArrayList<>(find(Conditions.FOR_ALL_TOPICS, history));
    if (history.valuesUnique) {
      found.addAll(find(Conditions.FOR_UNIQUE_VALUES, history));
    } else if (found.isEmpty()) {
      switch (search(history)) {
        case Result.Linearizable _ -> {}
        case Result.Impossible _ ->
            found.add(minimize(this::notLinearizable, Conditions.notLinearizable(history)));
        case Result.GaveUp _ ->
            findings.undecided(
                "topic "
                    + history.topic
                    + " contains duplicate messages, and the search for a valid order reached its"
                    + " limit; use unique messages");
      }
    }
    found.forEach(findings::violation);
  }

  private Optional<Violation> notLinearizable(TopicHistory history) {
    return search(history) instanceof Result.Impossible
        ? Optional.of(Conditions.notLinearizable(history))
        : Optional.empty();
  }

  private Result search(TopicHistory history) {
    List<Operation> operations = Conditions.notLinearizable(history).subHistory();
    return new LinearizationSearch(operations, Model.FifoQueue.EMPTY, settings).run();
  }

  private static List<Violation> find(List<Condition> conditions, TopicHistory history) {
    return conditions.stream()
        .flatMap(
            condition ->
                condition.find(history).stream().map(violation -> minimize(condition, violation)))
        .toList();
  }

  /** Removes messages from the evidence for as long as the rest violates the same condition. */
  private static Violation minimize(Condition condition, Violation violation) {
    Violation smallest = violation;
    boolean smaller = violation.subHistory().size() <= MAX_OPERATIONS_TO_MINIMIZE;
    while (smaller) {
      Optional<Violation> next = withoutOneMessage(condition, smallest);
      smaller = next.isPresent();
      smallest = next.orElse(smallest);
    }
    return smallest;
  }

  private static Optional<Violation> withoutOneMessage(Condition condition, Violation violation) {
    List<Operation> all = violation.subHistory();
    return all.stream()
        .map(Operation::value)
        .filter(value -> value != null)
        .distinct()
        .map(value -> all.stream().filter(o -> !value.equals(o.value())).toList())
        .flatMap(rest -> condition.find(new TopicHistory(violation.topic(), rest)).stream())
        .findFirst();
  }
}
