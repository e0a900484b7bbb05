package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Dependency.Sink;
import java.util.BitSet;

/**
 * A read of a list shows the order of all appends in it. The longest read of a key is its order.
 */
final class ListInference extends Inference {

  /** By key, the longest state. */
  private final int[] longest;

  /** By state, the next one on the way to the longest, or NONE. */
  private final int[] next;

  /** The keys whose reads disagree on the order. */
  private final BitSet forked = new BitSet();

  ListInference(Transactions history, Evidence evidence) {
    super(history, evidence);
    this.longest = new int[states.keyCount()];
    this.next = Ints.none(states.size());
  }

  @Override
  void orderStates() {
    boolean[] isOnPath = new boolean[states.elementCount()];
    for (int key = 0; key < longest.length; key++) {
      walk(key, isOnPath);
      for (int state = longest[key]; states.parent(state) != NONE; state = states.parent(state)) {
        next[states.parent(state)] = state;
      }
    }
  }

  /** Visits the states of a key depth first. */
  private void walk(int key, boolean[] isOnPath) {
    int root = states.root(key);
    longest[key] = root;
    int maxLength = 0;
    int length = 1;
    int state = states.newestChild(root);
    while (state != NONE) {
      check(key, state, isOnPath[states.lastElement(state)]);
      isOnPath[states.lastElement(state)] = true;
      if (length > maxLength || (length == maxLength && state < longest[key])) {
        maxLength = length;
        longest[key] = state;
      }
      int following = states.newestChild(state);
      for (length++; following == NONE && state != root; length--) {
        isOnPath[states.lastElement(state)] = false;
        following = states.sibling(state);
        state = states.parent(state);
      }
      state = following;
    }
  }

  private void check(int key, int state, boolean isDuplicate) {
    int read = states.firstRead(state);
    if (states.sibling(state) != NONE) {
      forked.set(key);
      evidence.incompatibleOrder(states.sibling(state), state);
    }
    int write = history.lastWrite(state);
    int before = history.lastWrite(states.parent(state));
    // The appends of one transaction to a key must all be there, in a row and in their order.
    if (isDuplicate) {
      evidence.duplicateAppend(read, states.lastElement(state));
    } else if (mayHaveCommitted(write)
        && previousWrite[write] != NONE
        && previousWrite[write] != before) {
      evidence.tornAppends(read, previousWrite[write], write);
    } else if (mayHaveCommitted(before)
        && nextWrite[before] != NONE
        && nextWrite[before] != write) {
      evidence.tornAppends(read, before, nextWrite[before]);
    }
  }

  @Override
  int stateBeforeOwnWrites(int read) {
    int state = history.stateRead(read);
    for (int write = previousWrite[read]; write != NONE; write = previousWrite[write]) {
      if (history.lastWrite(state) != write) {
        return CONTRADICTION;
      }
      state = states.parent(state);
    }
    return state;
  }

  @Override
  boolean shows(int read, int write) {
    // Without a fork, the states of a key are numbered by their length.
    int first = states.firstState(history.element(write));
    return !forked.get(history.key(read)) && first != NONE && first <= history.stateRead(read);
  }

  @Override
  int openState(int key) {
    return forked.get(key) ? NONE : longest[key];
  }

  @Override
  boolean followsOpenState(int write) {
    return !forked.get(history.key(write)) && states.firstState(history.element(write)) == NONE;
  }

  @Override
  void orderWrites(Sink edges) {
    for (int key = 0; key < longest.length; key++) {
      int previous = NONE;
      int committed = NONE;
      for (int state = next[states.root(key)]; state != NONE; state = next[state]) {
        int write = history.lastWrite(state);
        connect(edges, Dependency.WRITE_WRITE, previous, write);
        if (hasCommitted(write)) {
          // Read uncommitted considers only transactions that are known to have committed.
          if (committed != previous) {
            connect(edges, Dependency.WRITE_WRITE, committed, write);
          }
          committed = write;
        }
        previous = write;
      }
    }
    for (int step = 0; step < history.stepCount(); step++) {
      if (history.isWrite(step) && followsOpenState(step)) {
        int last = history.lastWrite(longest[history.key(step)]);
        connect(edges, Dependency.WRITE_UNREAD_WRITE, last, step);
      } else if (history.isKnownRead(step) && previousWrite[step] == NONE) {
        int following = next[history.stateRead(step)];
        if (following != NONE) {
          connect(edges, Dependency.READ_WRITE, step, history.lastWrite(following));
        }
      }
    }
  }
}
