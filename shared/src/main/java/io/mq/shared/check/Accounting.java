package io.mq.shared.check;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts what happened to the messages. The lists of values stop at {@link #MAX_VALUES}.
 *
 * @param deliveries gets that returned a message
 * @param lost acknowledged messages that must have been delivered but were not; a lower bound,
 *     because each get of unknown outcome may have taken one
 * @param unaccounted acknowledged messages that no get returned, including {@code lost}
 * @param duplicated deliveries beyond the first of each message
 * @param phantoms deliveries of messages that were never put
 * @param reordered messages overtaken by a later one of the same producer
 */
public record Accounting(
    long acknowledgedPuts,
    long refusedPuts,
    long unknownPuts,
    long deliveries,
    long emptyGets,
    long unknownGets,
    long lost,
    long unaccounted,
    long duplicated,
    long phantoms,
    long reordered,
    List<String> lostValues,
    List<String> duplicatedValues,
    List<String> phantomValues,
    List<String> reorderedValues) {

  public static final int MAX_VALUES = 100;

  /** Returns the accounting of a set that lost this number of elements. */
  static Accounting ofLost(long elements) {
    Counter counter = new Counter();
    counter.lost = elements;
    return counter.total();
  }

  /** Adds up the counts of all topics. For one thread. */
  static final class Counter {

    private long acknowledgedPuts;
    private long refusedPuts;
    private long unknownPuts;
    private long deliveries;
    private long emptyGets;
    private long unknownGets;
    private long lost;
    private long unaccounted;
    private long duplicated;
    private long phantoms;
    private long reordered;
    private final List<String> lostValues = new ArrayList<>();
    private final List<String> duplicatedValues = new ArrayList<>();
    private final List<String> phantomValues = new ArrayList<>();
    private final List<String> reorderedValues = new ArrayList<>();

    void add(TopicHistory history) {
      for (int put = 0; put < history.puts.size(); put++) {
        if (history.puts.get(put).outcome() == Outcome.OK) {
          acknowledgedPuts++;
        } else {
          unknownPuts++;
        }
        if (history.gets[put] != null) {
          deliveries++;
        } else if (history.undelivered(put)) {
          unaccounted++;
        }
      }
      refusedPuts += history.refusedPuts.size();
      deliveries += history.duplicates.size() + history.phantoms.size();
      emptyGets += history.empties.size();
      unknownGets += history.unknownGets.size();
      duplicated += history.duplicates.size();
      phantoms += history.phantoms.size();
      history.duplicates.forEach(get -> addValue(duplicatedValues, get.value()));
      history.phantoms.forEach(get -> addValue(phantomValues, get.value()));
      if (history.valuesUnique) {
        countLost(history);
        countReordered(history);
      }
    }

    /** Assigns the gets of unknown outcome to the undelivered messages by their deadlines. */
    private void countLost(TopicHistory history) {
      int called = 0;
      int used = 0;
      for (long deadline : deadlines(history)) {
        while (called < history.unknownCall.length
            && history.unknownCall[called] < (int) (deadline >>> 32)) {
          called++;
        }
        if (used < called) {
          used++;
        } else {
          lost++;
          addValue(lostValues, history.puts.get((int) deadline).value());
        }
      }
    }

    /**
     * Returns deadlines like {@link Overtaking#undeliveredByDeadline}, but also from empty gets: a
     * message acknowledged before an empty get was called is gone before that get returned.
     */
    private static long[] deadlines(TopicHistory history) {
      Overtaking overtaking = new Overtaking(history);
      int[] firstEmptyEnd = new int[history.empties.size() + 1];
      firstEmptyEnd[history.empties.size()] = TopicHistory.NEVER;
      for (int empty = history.empties.size() - 1; empty >= 0; empty--) {
        firstEmptyEnd[empty] = Math.min(firstEmptyEnd[empty + 1], history.emptyReturn[empty]);
      }
      return overtaking.undeliveredByDeadline(
          u -> firstEmptyEnd[-Arrays.binarySearch(history.emptyCall, history.putReturn[u]) - 1]);
    }

    /** A producer puts one message after the other, so its later puts begin after the return. */
    private void countReordered(TopicHistory history) {
      Map<String, int[]> firstReturnByProducer = new HashMap<>();
      for (int u = history.puts.size() - 1; u >= 0; u--) {
        Operation put = history.puts.get(u);
        int[] firstReturn =
            firstReturnByProducer.computeIfAbsent(
                put.process(), _ -> new int[] {TopicHistory.NEVER});
        boolean acknowledged = history.putReturn[u] != TopicHistory.NEVER;
        if (acknowledged && history.gets[u] != null && firstReturn[0] < history.getCall[u]) {
          reordered++;
          addValue(reorderedValues, put.value());
        }
        firstReturn[0] = Math.min(firstReturn[0], history.getReturn[u]);
      }
    }

    private static void addValue(List<String> values, Object value) {
      if (values.size() < MAX_VALUES) {
        values.add(String.valueOf(value));
      }
    }

    Accounting total() {
      return new Accounting(
          acknowledgedPuts,
          refusedPuts,
          unknownPuts,
          deliveries,
          emptyGets,
          unknownGets,
          lost,
          unaccounted,
          duplicated,
          phantoms,
          reordered,
          List.copyOf(lostValues),
          List.copyOf(duplicatedValues),
          List.copyOf(phantomValues),
          List.copyOf(reorderedValues));
    }
  }
}
