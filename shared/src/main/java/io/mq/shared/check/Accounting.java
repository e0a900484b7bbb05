package io.mq.shared.check;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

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
    List<String> none = List.of();
    return new Accounting(0, 0, 0, 0, 0, 0, elements, 0, 0, 0, 0, none, none, none, none);
  }

  /** Adds up the counts of all topics. */
  static Accounting of(List<TopicHistory> topics) {
    long acknowledged = 0;
    long delivered = 0;
    long unaccounted = 0;
    List<Operation> lost = new ArrayList<>();
    List<Operation> duplicates = new ArrayList<>();
    List<Operation> phantoms = new ArrayList<>();
    List<Operation> reordered = new ArrayList<>();
    for (TopicHistory history : topics) {
      for (int put = 0; put < history.puts.size(); put++) {
        acknowledged += history.puts.get(put).outcome() == Outcome.OK ? 1 : 0;
        delivered += history.gets[put] != null ? 1 : 0;
        unaccounted += history.undelivered(put) ? 1 : 0;
      }
      duplicates.addAll(history.duplicates);
      phantoms.addAll(history.phantoms);
      if (history.valuesUnique) {
        addLost(history, lost);
        addReordered(history, reordered);
      }
    }
    return new Accounting(
        acknowledged,
        count(topics, it -> it.refusedPuts),
        count(topics, it -> it.puts) - acknowledged,
        delivered + duplicates.size() + phantoms.size(),
        count(topics, it -> it.empties),
        count(topics, it -> it.unknownGets),
        lost.size(),
        unaccounted,
        duplicates.size(),
        phantoms.size(),
        reordered.size(),
        values(lost),
        values(duplicates),
        values(phantoms),
        values(reordered));
  }

  private static long count(
      List<TopicHistory> topics, Function<TopicHistory, List<Operation>> part) {
    return topics.stream().mapToLong(topic -> part.apply(topic).size()).sum();
  }

  private static List<String> values(List<Operation> operations) {
    return operations.stream().limit(MAX_VALUES).map(it -> String.valueOf(it.value())).toList();
  }

  /** Assigns the gets of unknown outcome to the undelivered messages by their deadlines. */
  private static void addLost(TopicHistory history, List<Operation> lost) {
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
        lost.add(history.puts.get((int) deadline));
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
  private static void addReordered(TopicHistory history, List<Operation> reordered) {
    Map<String, int[]> firstReturnByProducer = new HashMap<>();
    for (int u = history.puts.size() - 1; u >= 0; u--) {
      Operation put = history.puts.get(u);
      int[] firstReturn =
          firstReturnByProducer.computeIfAbsent(put.process(), _ -> new int[] {TopicHistory.NEVER});
      boolean acknowledged = history.putReturn[u] != TopicHistory.NEVER;
      if (acknowledged && history.gets[u] != null && firstReturn[0] < history.getCall[u]) {
        reordered.add(put);
      }
      firstReturn[0] = Math.min(firstReturn[0], history.getReturn[u]);
    }
  }
}
