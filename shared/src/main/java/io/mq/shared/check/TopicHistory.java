package io.mq.shared.check;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The operations of one topic, as parallel arrays over its puts in the order of their calls. Times
 * are positions in the order of the topic's events: 0, 1, 2... Arrays keep the check of a million
 * operations fast.
 */
final class TopicHistory {

  /** The position of events that do not happen. */
  static final int NEVER = Integer.MAX_VALUE;

  private static final int NONE = -1;

  final String topic;

  /** The number of positions. */
  final int positions;

  /** Puts that took effect or may have. */
  final List<Operation> puts = new ArrayList<>();

  final int[] putCall;
  final int[] putReturn;

  /** By put, the first get that returned its value, or null. */
  final Operation[] gets;

  final int[] getCall;
  final int[] getReturn;

  /** Gets that found the topic empty. */
  final List<Operation> empties = new ArrayList<>();

  final int[] emptyCall;
  final int[] emptyReturn;

  final List<Operation> unknownGets = new ArrayList<>();

  final int[] unknownCall;

  final List<Operation> creations = new ArrayList<>();

  final List<Operation> refusedPuts = new ArrayList<>();

  /** Gets of values that were never put. */
  final List<Operation> phantoms = new ArrayList<>();

  /** Gets of values that had been taken before. */
  final List<Operation> duplicates = new ArrayList<>();

  final boolean valuesUnique;

  private final long[] eventIndexes;

  /** Takes the operations of one topic, in the order of their calls. */
  TopicHistory(String topic, List<Operation> operations) {
    this.topic = topic;
    List<Operation> delivered = new ArrayList<>();
    add(operations, delivered);
    eventIndexes = eventIndexes(operations);
    positions = eventIndexes.length;
    putCall = calls(puts);
    putReturn = returns(puts);
    emptyCall = calls(empties);
    emptyReturn = returns(empties);
    unknownCall = calls(unknownGets);
    gets = new Operation[puts.size()];
    getCall = new int[puts.size()];
    getReturn = new int[puts.size()];
    Arrays.fill(getCall, NEVER);
    Arrays.fill(getReturn, NEVER);
    valuesUnique = assign(delivered);
  }

  private void add(List<Operation> operations, List<Operation> delivered) {
    for (Operation operation : operations) {
      switch (operation.kind()) {
        case ENQUEUE -> (operation.outcome() == Outcome.FAIL ? refusedPuts : puts).add(operation);
        case DEQUEUE -> addGet(operation, delivered);
        case CREATE_TOPIC -> creations.add(operation);
        case READ, WRITE, CAS, OTHER ->
            throw new IllegalArgumentException("not an operation of a queue: " + operation.kind());
      }
    }
  }

  private void addGet(Operation get, List<Operation> delivered) {
    switch (get.outcome()) {
      case OK -> (get.foundEmpty() ? empties : delivered).add(get);
      case UNKNOWN -> unknownGets.add(get);
      case FAIL -> {}
    }
  }

  /** Gives each get the first put of its value that is left. Returns true if values are unique. */
  private boolean assign(List<Operation> delivered) {
    // The puts of one value form a chain, which ends with NONE.
    Map<Object, Integer> firstLeft = new HashMap<>(2 * puts.size());
    int[] next = new int[puts.size()];
    for (int put = puts.size() - 1; put >= 0; put--) {
      Integer later = firstLeft.put(puts.get(put).value(), put);
      next[put] = later == null ? NONE : later;
    }
    for (Operation get : delivered) {
      Integer put = firstLeft.get(get.value());
      if (put == null) {
        phantoms.add(get);
      } else if (put == NONE) {
        duplicates.add(get);
      } else {
        firstLeft.put(get.value(), next[put]);
        gets[put] = get;
        getCall[put] = position(get.callIndex());
        getReturn[put] = position(get.returnIndex());
      }
    }
    return firstLeft.size() == puts.size();
  }

  /** Returns true if this put was acknowledged and no get returned its value. */
  boolean undelivered(int put) {
    return putReturn[put] != NEVER && gets[put] == null;
  }

  /** Returns all puts and gets of this value. */
  List<Operation> operationsOn(Object value) {
    List<Operation> found = new ArrayList<>();
    for (int put = 0; put < puts.size(); put++) {
      if (puts.get(put).value().equals(value)) {
        found.add(puts.get(put));
        if (gets[put] != null) {
          found.add(gets[put]);
        }
      }
    }
    duplicates.stream().filter(get -> get.value().equals(value)).forEach(found::add);
    return found;
  }

  /** Returns the first put called after this position, or {@code puts.size()}. */
  int firstPutCalledAfter(int position) {
    int found = Arrays.binarySearch(putCall, position);
    return found < 0 ? -found - 1 : found + 1;
  }

  private static long[] eventIndexes(List<Operation> operations) {
    long[] indexes = new long[2 * operations.size()];
    int count = 0;
    for (Operation operation : operations) {
      indexes[count++] = operation.callIndex();
      if (operation.returnIndex() != Operation.NEVER) {
        indexes[count++] = operation.returnIndex();
      }
    }
    indexes = Arrays.copyOf(indexes, count);
    Arrays.sort(indexes);
    return indexes;
  }

  private int position(long eventIndex) {
    return eventIndex == Operation.NEVER ? NEVER : Arrays.binarySearch(eventIndexes, eventIndex);
  }

  private int[] calls(List<Operation> operations) {
    return operations.stream().mapToInt(operation -> position(operation.callIndex())).toArray();
  }

  private int[] returns(List<Operation> operations) {
    return operations.stream().mapToInt(operation -> position(operation.returnIndex())).toArray();
  }
}
