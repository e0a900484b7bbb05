package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Dependency.Sink;
import io.mq.shared.history.Operation.Outcome;

/**
 * Finds the anomalies that single reads show, and derives the dependencies between transactions.
 * This class has what lists and registers share.
 *
 * <p>Each key has an <i>open state</i>: some writes are known to come after it, but not in which
 * order. For a register that is the empty state, and for a list the longest that was read.
 */
abstract sealed class Inference permits ListInference, RegisterInference {

  /** A read does not show the writes of its own transaction. */
  static final int CONTRADICTION = -2;

  final Transactions history;
  final States states;
  final Evidence evidence;

  /** By step, the nearest write of its transaction to its key before it, or NONE. */
  final int[] previousWrite;

  /** By step, the nearest write of its transaction to its key after it, or NONE. */
  final int[] nextWrite;

  /** By state, the first read of it after which the same transaction wrote the key, or NONE. */
  final int[] updates;

  Inference(Transactions history, Evidence evidence) {
    this.history = history;
    this.states = history.states;
    this.evidence = evidence;
    this.previousWrite = nearestWrites(0, 1);
    this.nextWrite = nearestWrites(history.stepCount() - 1, -1);
    this.updates = Ints.none(states.size());
  }

  private int[] nearestWrites(int first, int direction) {
    int[] nearest = new int[history.stepCount()];
    int[] byKey = Ints.none(states.keyCount());
    for (int step = first; step >= 0 && step < nearest.length; step += direction) {
      int write = byKey[history.key(step)];
      nearest[step] = isSameTransaction(write, step) ? write : NONE;
      if (history.isWrite(step)) {
        byKey[history.key(step)] = step;
      }
    }
    return nearest;
  }

  /** Checks the states of the keys and prepares the other methods. */
  abstract void orderStates();

  /**
   * Returns the state that a read shows apart from the earlier writes of its own transaction: NONE
   * if these hide it, and {@link #CONTRADICTION} if they are missing.
   */
  abstract int stateBeforeOwnWrites(int read);

  /** Returns true if a read shows a write. */
  abstract boolean shows(int read, int write);

  /** Returns the open state of a key, or NONE. */
  abstract int openState(int key);

  /** Returns true if a write is one of those after the open state. */
  abstract boolean followsOpenState(int write);

  /** Derives the dependencies that are particular to lists or registers. */
  abstract void orderWrites(Sink edges);

  /** Reports the anomalies that need no cycle. Must precede {@link #derive}. */
  final void checkReads() {
    orderStates();
    for (int state = 0; state < states.size(); state++) {
      int write = history.lastWrite(state);
      if (write == NONE && states.parent(state) != NONE) {
        evidence.garbageRead(states.firstRead(state), states.lastElement(state));
      } else if (write != NONE && !mayHaveCommitted(write)) {
        evidence.abortedRead(states.firstRead(state), write);
      }
    }
    int[] earlierReads = Ints.none(states.keyCount());
    for (int step = 0; step < history.stepCount(); step++) {
      if (history.isKnownRead(step)) {
        checkAgainstOthers(step);
        checkAgainstItself(step, earlierReads);
      }
    }
  }

  private void checkAgainstOthers(int read) {
    int state = history.stateRead(read);
    int write = history.lastWrite(state);
    if (mayHaveCommitted(write) && !isSameTransaction(write, read) && nextWrite[write] != NONE) {
      evidence.intermediateRead(read, write, nextWrite[write]);
    }
    if (previousWrite[read] == NONE && nextWrite[read] != NONE) {
      if (updates[state] == NONE) {
        updates[state] = read;
      } else if (!isSameTransaction(updates[state], read)) {
        evidence.lostUpdate(updates[state], nextWrite[updates[state]], read, nextWrite[read]);
      }
    }
  }

  private void checkAgainstItself(int read, int[] earlierReads) {
    int last = history.lastWrite(history.stateRead(read));
    if (isSameTransaction(last, read) && last > read) {
      evidence.futureRead(read, last);
    } else if (nextWrite[read] != NONE && shows(read, nextWrite[read])) {
      evidence.futureRead(read, nextWrite[read]);
    }
    int state = stateBeforeOwnWrites(read);
    int earlier = earlierReads[history.key(read)];
    if (state == CONTRADICTION) {
      evidence.ownWriteMissing(read, previousWrite[read]);
    } else if (state != NONE) {
      if (isSameTransaction(earlier, read) && stateBeforeOwnWrites(earlier) != state) {
        evidence.unrepeatableRead(earlier, read);
      }
      earlierReads[history.key(read)] = read;
    }
  }

  /**
   * Derives all dependencies but those of real time, the same in each call. Edges into the junction
   * of a key come before those out of it.
   */
  final void derive(Sink edges) {
    for (int step = 0; step < history.stepCount(); step++) {
      if (history.isKnownRead(step)) {
        int state = history.stateRead(step);
        connect(edges, Dependency.WRITE_READ, history.lastWrite(state), step);
        // A transaction that also writes the key would reach itself through the junction.
        if (state == openState(history.key(step))
            && previousWrite[step] == NONE
            && nextWrite[step] == NONE) {
          edges.accept(Dependency.READ_WRITE, history.owner(step), junction(step), step, NONE);
        }
      }
    }
    for (int step = 0; step < history.stepCount(); step++) {
      if (history.isWrite(step) && mayHaveCommitted(step) && followsOpenState(step)) {
        edges.accept(Dependency.ONWARD, junction(step), history.owner(step), NONE, step);
        // One such transaction is enough: a second is a lost update.
        connect(edges, Dependency.READ_WRITE, updates[openState(history.key(step))], step);
      }
    }
    orderWrites(edges);
  }

  private int junction(int step) {
    return Graph.junctionOfKey(history, history.key(step));
  }

  /** Adds an edge between the transactions of two steps, if these exist, differ and count. */
  final void connect(Sink edges, Dependency kind, int fromStep, int toStep) {
    if (mayHaveCommitted(fromStep)
        && mayHaveCommitted(toStep)
        && !isSameTransaction(fromStep, toStep)) {
      edges.accept(kind, history.owner(fromStep), history.owner(toStep), fromStep, toStep);
    }
  }

  final boolean mayHaveCommitted(int step) {
    return step != NONE && history.outcome(history.owner(step)) != Outcome.FAIL;
  }

  final boolean hasCommitted(int step) {
    return step != NONE && history.outcome(history.owner(step)) == Outcome.OK;
  }

  final boolean isSameTransaction(int stepOrNone, int step) {
    return stepOrNone != NONE && history.owner(stepOrNone) == history.owner(step);
  }
}
