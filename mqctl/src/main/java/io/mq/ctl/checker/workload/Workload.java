package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** What clients do, and what must hold for their history. Has no state. */
public interface Workload {

  /**
   * The size of a run.
   *
   * @param prefix of all keys, because keys of earlier runs may still exist
   * @param keys the number of topics, registers, sets or locks
   * @param hasSeveralSets false for Maelstrom nodes, whose requests do not name a set
   */
  record Setup(String prefix, int keys, int nodes, boolean hasSeveralSets) {

    /** Describes a run with a single set. */
    public Setup(String prefix, int keys, int nodes) {
      this(prefix, keys, nodes, false);
    }

    /** Returns k1, k2 and so on, with the prefix. */
    public List<String> numberedKeys() {
      return IntStream.rangeClosed(1, keys).mapToObj(i -> prefix + "k" + i).toList();
    }
  }

  /** Returns the name for {@code --workload}: that of Maelstrom, if it has the same workload. */
  String name();

  /** Returns the name in a history, which differs if another workload has the same checker. */
  default String nameInHistory() {
    return name();
  }

  /** Returns the number of topics or keys without {@code --topics}. */
  default int defaultKeys() {
    return 3;
  }

  /** Returns all operations. */
  List<Call> calls();

  /** Returns this workload for a run with these options of {@code chaos run}. */
  default Workload with(Map<String, String> options) {
    return this;
  }

  /** Returns the options that tell the checker how clients behave, ours as well as Jepsen's. */
  default Map<String, String> impliedOptions() {
    return Map.of();
  }

  /** Returns an empty list that keeps operations in less memory than their objects take. */
  default Optional<List<Operation>> compactStore() {
    return Optional.empty();
  }

  /** Returns true if clients put and get messages, which mqnode and RRMQ programs support. */
  default boolean isOfQueues() {
    return false;
  }

  /** Returns the requests that each Maelstrom node gets after {@code init}. */
  default List<Request> introduction(List<String> nodes) {
    return List.of();
  }

  /** Creates the generator of one run. */
  Generator generator(Setup setup);

  /** Reports what is wrong with a history, or why that cannot be decided. */
  void check(History history, Findings findings);

  /** Returns true if the checker's proofs need no {@link Witnesses}, which cost more checks. */
  default boolean hasCompleteProofs() {
    return false;
  }

  /** Reports if too few requests succeeded. */
  default void checkAvailability(History history, Findings findings) {
    Availability.check(history, this, findings);
  }

  /** Returns what a check without findings proves, such as {@code all ids unique}. */
  String promise();

  /** Returns the call with this name in a history. */
  default Optional<Call> call(String f) {
    return calls().stream().filter(call -> call.f().equals(f)).findFirst();
  }

  /** Returns a line such as {@code c3 acquire k1 on n1: 11.90 ms to 12.30 ms, ok}. */
  default String describe(Operation operation) {
    return operation.describe(phrase(operation));
  }

  /** Returns the words for what an operation asked for and got. */
  default Operation.Phrase phrase(Operation operation) {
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

  /**
   * Returns true if a new key has no element, or a count of 0, and the setup adds one at a time.
   */
  default boolean beginsEmpty() {
    return false;
  }
}
