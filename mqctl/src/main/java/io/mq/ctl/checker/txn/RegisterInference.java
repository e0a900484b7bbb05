package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Dependency.Sink;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A write to a register erases the past, so only three things are obvious about the order of its
 * values: it was empty at first; a write follows the value that its transaction read; and, under
 * strict serializability, a write follows those that ended before it began. {@link
 * WriteOrderSearch} finds the rest.
 */
final class RegisterInference extends Inference {

  /** By write: of the writes to its key that began after it ended, the first to end, or NONE. */
  private final int[] laterWrites;

  RegisterInference(Transactions history, Evidence evidence) {
    super(history, evidence);
    this.laterWrites = Ints.none(history.stepCount());
  }

  @Override
  void orderStates() {
    long[] writes = committedWritesByKeyAndCall();
    // firstToEnd[i] is the first to end of write i and the later ones to its key.
    int[] firstToEnd = new int[writes.length];
    int[] steps = Ints.none(writes.length);
    for (int step = 0; step < history.stepCount(); step++) {
      if (isLastCommittedWrite(step)) {
        steps[Arrays.binarySearch(writes, rank(history.key(step), history.owner(step)))] = step;
      }
    }
    for (int i = steps.length - 1; i >= 0; i--) {
      int key = history.key(steps[i]);
      boolean isOvertaken =
          i + 1 < steps.length
              && history.key(steps[i + 1]) == key
              && end(firstToEnd[i + 1]) < end(steps[i]);
      firstToEnd[i] = isOvertaken ? firstToEnd[i + 1] : steps[i];
      int after = Graph.firstCalledAfter(history, history.owner(steps[i]));
      int found = Arrays.binarySearch(writes, rank(key, after));
      int later = found < 0 ? -found - 1 : found;
      if (later < steps.length && history.key(steps[later]) == key) {
        laterWrites[steps[i]] = firstToEnd[later];
      }
    }
  }

  private long[] committedWritesByKeyAndCall() {
    return IntStream.range(0, history.stepCount())
        .filter(this::isLastCommittedWrite)
        .mapToLong(step -> rank(history.key(step), history.owner(step)))
        .sorted()
        .toArray();
  }

  private static long rank(int key, int transaction) {
    return (long) key << Integer.SIZE | transaction;
  }

  private boolean isLastCommittedWrite(int step) {
    return history.isWrite(step) && nextWrite[step] == NONE && hasCommitted(step);
  }

  private long end(int step) {
    return history.returnIndex(history.owner(step));
  }

  @Override
  int stateBeforeOwnWrites(int read) {
    if (previousWrite[read] == NONE) {
      return history.stateRead(read);
    }
    return shows(read, previousWrite[read]) ? NONE : CONTRADICTION;
  }

  @Override
  boolean shows(int read, int write) {
    return history.lastWrite(history.stateRead(read)) == write;
  }

  @Override
  int openState(int key) {
    return states.root(key);
  }

  @Override
  boolean followsOpenState(int write) {
    return nextWrite[write] == NONE;
  }

  @Override
  void orderWrites(Sink edges) {
    for (int read = 0; read < history.stepCount(); read++) {
      int write = history.isKnownRead(read) ? history.lastWrite(history.stateRead(read)) : NONE;
      if (write == NONE) {
        continue;
      }
      connect(edges, Dependency.WRITE_WRITE, write, nextWrite[read]);
      if (previousWrite[read] == NONE) {
        // The first update is enough: a second is a lost update.
        int update = updates[history.stateRead(read)];
        connect(edges, Dependency.READ_WRITE, read, update == NONE ? NONE : nextWrite[update]);
        connect(edges, Dependency.READ_LATER_WRITE, read, laterWrites[write]);
      }
    }
  }
}
