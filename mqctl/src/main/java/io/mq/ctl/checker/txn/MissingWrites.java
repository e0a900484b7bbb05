package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.check.Violation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the committed writes that no final read shows, neither themselves nor overwritten. Most
 * levels allow any read to be stale, so no anomaly need reveal them.
 *
 * <p>Final reads begin after all committed writes have ended. They are <i>settled</i> if the run
 * made them for this purpose, on every node that serves reads. Otherwise, the last one of each key
 * counts.
 */
final class MissingWrites {

  /**
   * Missing writes, with an example.
   *
   * @param isSettled whether the final reads are
   * @param isLost whether neither a stale read nor another order of the writes explains it
   */
  record Finding(Violation violation, boolean isSettled, boolean isLost) {}

  private final Inference inference;
  private final Transactions history;
  private final Map<Integer, List<Integer>> readsByKey = new HashMap<>();

  /** The elements that a final read has. */
  private final BitSet shown = new BitSet();

  private boolean isSettled;

  /** Takes a test for the names of the processes whose reads are settled. */
  MissingWrites(Inference inference, Predicate<String> settles) {
    this.inference = inference;
    this.history = inference.history;
    long end = -1;
    for (int step = 0; step < history.stepCount(); step++) {
      if (history.isWrite(step) && inference.hasCommitted(step)) {
        end = Math.max(end, history.returnIndex(history.owner(step)));
      }
    }
    for (int each = history.size() - 1; each >= 0 && history.callIndex(each) > end; each--) {
      boolean isSettling = settles.test(history.process(each));
      isSettled |= isSettling;
      for (int step = history.firstStep(each); step < history.endStep(each); step++) {
        boolean counts = isSettled ? isSettling : !readsByKey.containsKey(history.key(step));
        if (history.isKnownRead(step) && counts) {
          addRead(step);
        }
      }
    }
  }

  private void addRead(int read) {
    readsByKey.computeIfAbsent(history.key(read), _ -> new ArrayList<>()).add(read);
    States states = history.states;
    for (int at = history.stateRead(read); states.parent(at) != NONE; at = states.parent(at)) {
      shown.set(states.lastElement(at));
    }
  }

  Optional<Finding> find() {
    List<Integer> missing = new ArrayList<>();
    for (int step = 0; step < history.stepCount() && !readsByKey.isEmpty(); step++) {
      if (history.isWrite(step) && inference.hasCommitted(step) && isMissing(step)) {
        missing.add(step);
      }
    }
    return missing.stream()
        .max(Comparator.comparing(this::followsAllReads))
        .map(write ->
            new Finding(
                inference.evidence.missingWrite(write, reads(write).getFirst(), missing.size()),
                isSettled,
                isSettled && followsAllReads(write)));
  }

  private List<Integer> reads(int write) {
    return readsByKey.getOrDefault(history.key(write), List.of());
  }

  private boolean isMissing(int write) {
    if (shown.get(history.element(write)) || reads(write).isEmpty()) {
      return false;
    }
    return history.model() == Model.LIST
        || (inference.nextWrite[write] == NONE
            && reads(write).stream().allMatch(r -> follows(write, r) || beganAfter(write, r)));
  }

  private boolean followsAllReads(int write) {
    return history.model() == Model.LIST
        || reads(write).stream().allMatch(read -> follows(write, read));
  }

  /** Returns true if a read found a register empty, or with a value that the writer had read. */
  private boolean follows(int write, int read) {
    int state = history.stateRead(read);
    for (int step = history.firstStep(history.owner(write)); step < write; step++) {
      if (history.isKnownRead(step) && history.stateRead(step) == state) {
        return true;
      }
    }
    return state == history.states.root(history.key(read));
  }

  /** Returns true if a write began after the value of a read was committed, or first read. */
  private boolean beganAfter(int write, int read) {
    int seen = history.lastWrite(history.stateRead(read));
    int proof =
        inference.hasCommitted(seen) ? seen : history.states.firstRead(history.stateRead(read));
    return history.returnIndex(history.owner(proof)) < history.callIndex(history.owner(write));
  }
}
