package io.mq.shared.check;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Collects what is wrong or undecided in a history. For one thread. */
public final class Findings {

  /**
   * Begins the names of the clients that wait for nodes to converge. Their reads do not count
   * toward the minimum, which waiting alone would otherwise reach.
   */
  public static final String EARLY_READER = "early-";

  private final List<Violation> violations = new ArrayList<>();
  private final List<Sentence> undecided = new ArrayList<>();
  private final CheckSettings settings;
  private Accounting accounting = Accounting.ofLost(0);
  private final Map<String, Object> details = new LinkedHashMap<>();
  private Optional<String> proven = Optional.empty();
  private boolean keepsOrder;

  /** Begins a check with these limits. */
  public Findings(CheckSettings settings) {
    this.settings = settings;
  }

  /** Returns the limits of the check. */
  public CheckSettings settings() {
    return settings;
  }

  /** Adds a violation. */
  public void violation(Violation violation) {
    violations.add(violation);
  }

  /** Replaces each violation that has been added. */
  public void revise(UnaryOperator<Violation> revision) {
    violations.replaceAll(revision);
  }

  /** Counts elements that a violation has reported as lost. */
  public void lost(int elements) {
    accounting = Accounting.ofLost(accounting.lost() + elements);
  }

  void account(Accounting messages) {
    accounting = messages;
  }

  /** Reports the violations in the order in which they are added, not the smallest first. */
  public void keepOrder() {
    keepsOrder = true;
  }

  /** Adds a JSON value to the result. */
  public void detail(String name, Object value) {
    details.put(name, value);
  }

  /** Replaces the promise of the workload with one that is particular to this history. */
  public void proven(String promise) {
    proven = Optional.of(promise);
  }

  /** Adds a reason why the verdict cannot be OK. */
  public void undecided(Sentence reason) {
    undecided.add(reason);
  }

  /** Does the same with one that names no node. */
  public void undecided(String reason) {
    undecided(Sentence.data(reason));
  }

  /**
   * Returns the result.
   *
   * @param promise what is proven if nothing was found, such as {@code all linearizable}
   */
  public CheckReport report(List<Operation> operations, String promise) {
    if (!keepsOrder) {
      violations.sort(
          Comparator.<Violation>comparingInt(violation -> violation.subHistory().size())
              .thenComparingLong(violation -> violation.subHistory().getLast().callIndex()));
    }
    return new CheckReport(
        verdict(operations, proven.orElse(promise)),
        List.copyOf(violations),
        accounting,
        new LinkedHashMap<>(details));
  }

  /** Returns a time for an explanation, as {@code at 12.30 ms}. */
  public static Sentence at(long nanos) {
    return Sentence.of("at %s", Sentence.time(nanos));
  }

  private Verdict verdict(List<Operation> operations, String promise) {
    if (!violations.isEmpty()) {
      return new Verdict.Violated(violations.getFirst());
    }
    if (!undecided.isEmpty()) {
      return new Verdict.Undecided(undecided.getFirst());
    }
    long acknowledged =
        operations.stream()
            .filter(o -> o.outcome() == Outcome.OK && !o.process().startsWith(EARLY_READER))
            .count();
    if (acknowledged < settings.minimumAcknowledged()) {
      return new Verdict.Undecided(
          "only "
              + acknowledged
              + " operations succeeded; at least "
              + settings.minimumAcknowledged()
              + " are needed for a verdict");
    }
    return new Verdict.Ok(operations.size(), promise);
  }
}
