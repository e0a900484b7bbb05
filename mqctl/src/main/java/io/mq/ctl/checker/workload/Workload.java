package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What clients do, and what must hold for their history. Has no state. */
public abstract class Workload {

  /**
   * The size of a run.
   *
   * @param prefix of all keys, because keys of earlier runs may still exist
   * @param keys the number of topics, registers, sets or locks
   * @param hasSeveralSets false for Maelstrom nodes, whose requests do not name a set
   */
  public record Setup(String prefix, int keys, int nodes, boolean hasSeveralSets) {

    /** Returns k1, k2 and so on, with the prefix. */
    public List<String> numberedKeys() {
      return IntStream.rangeClosed(1, keys).mapToObj(i -> prefix + "k" + i).toList();
    }
  }

  /** What sets a workload apart. */
  public enum Feature {
    /** Clients put and get messages, which mqnode and RRMQ programs support. */
    QUEUES,
    /** A new key has no element, or a count of 0, and the setup adds one at a time. */
    BEGINS_EMPTY,
    /** The checker's proofs need no {@link Witnesses}, which cost more checks. */
    COMPLETE_PROOFS
  }

  /** What a check without findings proves, such as {@code all ids unique}. */
  final String promise;

  /** All operations. */
  final List<Call> calls;

  private final String name;
  private final Set<Feature> features;

  Workload(String name, String promise, List<Call> calls, Feature... features) {
    this.name = name;
    this.promise = promise;
    this.calls = calls;
    this.features = Set.of(features);
  }

  /** Returns the name for {@code --workload}: that of Maelstrom, if it has the same workload. */
  public String name() {
    return name;
  }

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Returns the name in a history, which differs if another workload has the same checker. */
  public String nameInHistory() {
    return name();
  }

  /** Returns the number of topics or keys without {@code --topics}. */
  public int defaultKeys() {
    return 3;
  }

  /** Returns this workload for a run with these options of {@code chaos run}. */
  public Workload with(Map<String, String> options) {
    return this;
  }

  /** Returns the options that tell the checker how clients behave, ours as well as Jepsen's. */
  public Map<String, String> impliedOptions() {
    return Map.of();
  }

  /** Returns an empty list that keeps operations in less memory than their objects take. */
  public Optional<List<Operation>> compactStore() {
    return Optional.empty();
  }

  /** Returns the requests that each Maelstrom node gets after {@code init}. */
  public List<Request> introduction(List<String> nodes) {
    return List.of();
  }

  /** Creates the generator of one run. */
  public abstract Generator generator(Setup setup);

  /** Reports what is wrong with a history, or why that cannot be decided. */
  public abstract void check(History history, Findings findings);

  /** Reports if too few requests succeeded. */
  public void checkAvailability(History history, Findings findings) {
    Availability.check(history, this, findings);
  }

  /** Returns the call with this name in a history. */
  public Optional<Call> call(String f) {
    return calls.stream().filter(call -> call.f().equals(f)).findFirst();
  }

  /** Returns a line such as {@code c3 acquire k1 on n1: 11.90 ms to 12.30 ms, ok}. */
  public String describe(Operation operation) {
    return operation.describe(phrase(operation));
  }

  /** Returns the words for what an operation asked for and got. */
  public Operation.Phrase phrase(Operation operation) {
    return call(operation.f()).map(call -> call.phraseOf(operation)).orElseGet(operation::phrase);
  }

  /** Groups the operations by their keys, each group in the order of the calls. */
  static Map<String, List<Operation>> byKey(History history) {
    Map<String, List<Operation>> keys = new LinkedHashMap<>();
    for (Operation operation : history.operations()) {
      keys.computeIfAbsent(operation.topic(), _ -> new ArrayList<>()).add(operation);
    }
    return keys;
  }
}
