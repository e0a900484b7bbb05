package io.mq.shared.check;

import io.mq.shared.check.Conditions.Condition;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Checks that every topic of a history is linearizable. Topics are checked one by one, because
 * linearizability is local. The time is almost linear in the number of operations if messages are
 * unique. Thread-safe.
 */
public final class QueueChecker {

  /** In messages that are checked, and steps of the search, for the proof of one violation. */
  private static final long PROOF_BUDGET = 1_000_000;

  private final CheckSettings settings;

  /** Creates a checker with the default limits. */
  public QueueChecker() {
    this(CheckSettings.DEFAULT);
  }

  /** Creates a checker with these limits. */
  public QueueChecker(CheckSettings settings) {
    this.settings = settings;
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
    List<TopicHistory> histories = new ArrayList<>();
    topics.forEach((topic, all) -> histories.add(new TopicHistory(topic, all)));
    histories.forEach(history -> check(history, findings));
    findings.account(Accounting.of(histories));
  }

  private void check(TopicHistory history, Findings findings) {
    List<Violation> found = new ArrayList<>(find(Conditions.FOR_ALL_TOPICS, history));
    if (history.valuesUnique) {
      found.addAll(find(Conditions.FOR_UNIQUE_VALUES, history));
    } else if (found.isEmpty()) {
      switch (search(history).run()) {
        case Result.Linearizable _ -> {}
        case Result.Impossible _ -> found.add(explain(history));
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

  private Violation explain(TopicHistory history) {
    Shrinker shrinker = new Shrinker(PROOF_BUDGET);
    Condition isImpossible =
        rest -> {
          LinearizationSearch search = search(rest);
          Result result = search.run();
          shrinker.spend(search.steps());
          return result instanceof Result.Impossible
              ? Optional.of(Conditions.notLinearizable(rest))
              : Optional.empty();
        };
    return minimize(isImpossible, Conditions.notLinearizable(history), shrinker);
  }

  private LinearizationSearch search(TopicHistory history) {
    List<Operation> operations = Conditions.notLinearizable(history).subHistory();
    return new LinearizationSearch(operations, Model.FifoQueue.EMPTY, settings);
  }

  private static List<Violation> find(List<Condition> conditions, TopicHistory history) {
    List<Violation> found = new ArrayList<>();
    for (Condition condition : conditions) {
      condition
          .find(history)
          .ifPresent(it -> found.add(minimize(condition, it, new Shrinker(PROOF_BUDGET))));
    }
    return found;
  }

  /** Leaves out messages and empty gets for as long as the rest violates the same condition. */
  private static Violation minimize(Condition condition, Violation violation, Shrinker shrinker) {
    List<Operation> all = violation.subHistory();
    Function<List<Object>, Optional<Violation>> check =
        parts -> {
          Set<Object> kept = new HashSet<>(parts);
          shrinker.spend(all.size());
          List<Operation> rest =
              all.stream().filter(o -> part(o) == null || kept.contains(part(o))).toList();
          return condition.find(new TopicHistory(violation.topic(), rest));
        };
    List<Object> parts =
        all.stream().map(QueueChecker::part).filter(Objects::nonNull).distinct().toList();
    List<Object> needed = shrinker.shrink(parts, some -> check.apply(some).isPresent());
    return needed.size() == parts.size() ? violation : check.apply(needed).orElseThrow();
  }

  /** Returns what an operation is left out with, or null if it must stay. */
  private static Object part(Operation operation) {
    return operation.foundEmpty() ? operation : operation.value();
  }
}
