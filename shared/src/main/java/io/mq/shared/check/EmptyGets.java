package io.mq.shared.check;

import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Condition 4: a get found the topic empty although it contained messages all the time.
 *
 * <p>Instant t lies between the positions t and t+1. The topic cannot be empty then if a delivered
 * message was in it, or if more undelivered messages had been acknowledged than gets of unknown
 * outcome had been called.
 */
final class EmptyGets {

  private final TopicHistory history;

  /** By instant, the number of undelivered messages acknowledged before it. */
  private final int[] undelivered;

  /** By instant, the number of gets of unknown outcome called before it. */
  private final int[] takers;

  /** By instant, the number of earlier instants at which the topic can be empty. */
  private final int[] emptyBefore;

  private EmptyGets(TopicHistory history) {
    this.history = history;
    int instants = history.positions;
    int[] delivered = new int[instants + 1];
    undelivered = new int[instants + 1];
    takers = new int[instants + 1];
    emptyBefore = new int[instants + 1];
    for (int put = 0; put < history.puts.size(); put++) {
      if (history.undelivered(put)) {
        undelivered[history.putReturn[put]]++;
      } else if (history.putReturn[put] < history.getCall[put]) {
        delivered[history.putReturn[put]]++;
        delivered[history.getCall[put]]--;
      }
    }
    for (int call : history.unknownCall) {
      takers[call]++;
    }
    accumulate(delivered);
    accumulate(undelivered);
    accumulate(takers);
    for (int t = 0; t < instants; t++) {
      boolean canBeEmpty = delivered[t] == 0 && undelivered[t] <= takers[t];
      emptyBefore[t + 1] = emptyBefore[t] + (canBeEmpty ? 1 : 0);
    }
  }

  private static void accumulate(int[] changes) {
    for (int t = 1; t < changes.length; t++) {
      changes[t] += changes[t - 1];
    }
  }

  static Optional<Violation> find(TopicHistory history) {
    if (history.empties.isEmpty()) {
      return Optional.empty();
    }
    EmptyGets check = new EmptyGets(history);
    for (int empty = 0; empty < history.empties.size(); empty++) {
      int call = history.emptyCall[empty];
      int end = history.emptyReturn[empty];
      if (check.emptyBefore[end] == check.emptyBefore[call]) {
        return Optional.of(check.explain(history.empties.get(empty), call, end));
      }
    }
    return Optional.empty();
  }

  /** Finds messages that together were in the topic from {@code call} to {@code end}. */
  private Violation explain(Operation get, int call, int end) {
    List<Integer> delivered = new ArrayList<>();
    int[] byReturn = deliveredPutsByReturn();
    int next = 0;
    int longest = -1;
    int lastUndelivered = -1;
    for (int t = call; t < end; ) {
      while (next < byReturn.length && history.putReturn[byReturn[next]] <= t) {
        int put = byReturn[next++];
        if (longest < 0 || history.getCall[put] > history.getCall[longest]) {
          longest = put;
        }
      }
      int undeliveredUntil = t;
      while (undeliveredUntil < end && undelivered[undeliveredUntil] > takers[undeliveredUntil]) {
        undeliveredUntil++;
      }
      int deliveredUntil = longest < 0 ? t : Math.min(end, history.getCall[longest]);
      if (undeliveredUntil >= deliveredUntil) {
        lastUndelivered = undeliveredUntil - 1;
        t = undeliveredUntil;
      } else {
        delivered.add(longest);
        t = deliveredUntil;
      }
    }
    if (lastUndelivered < 0) {
      return violation(get, delivered, List.of(), List.of());
    }
    // One more message than takers suffices: the first ones, which were there at all instants.
    int taken = takers[lastUndelivered];
    return violation(
        get,
        delivered,
        undeliveredPuts().subList(0, taken + 1),
        history.unknownGets.subList(0, taken));
  }

  private int[] deliveredPutsByReturn() {
    long[] keys = new long[history.puts.size()];
    int count = 0;
    for (int put = 0; put < keys.length; put++) {
      if (history.gets[put] != null && history.putReturn[put] != TopicHistory.NEVER) {
        keys[count++] = (long) history.putReturn[put] << 32 | put;
      }
    }
    return Arrays.stream(keys, 0, count).sorted().mapToInt(key -> (int) key).toArray();
  }

  private List<Operation> undeliveredPuts() {
    List<Operation> puts = new ArrayList<>();
    for (int put = 0; put < history.puts.size(); put++) {
      if (history.undelivered(put)) {
        puts.add(history.puts.get(put));
      }
    }
    puts.sort(Comparator.comparingLong(Operation::returnIndex));
    return puts;
  }

  private Violation violation(
      Operation get, List<Integer> delivered, List<Operation> lost, List<Operation> unknownGets) {
    List<Operation> operations = new ArrayList<>();
    operations.add(get);
    for (int put : delivered) {
      operations.add(history.puts.get(put));
      operations.add(history.gets[put]);
    }
    operations.addAll(lost);
    List<Operation> subHistory = new ArrayList<>(operations);
    subHistory.addAll(unknownGets);
    boolean isLoss =
        delivered.isEmpty() && lost.stream().allMatch(put -> put.returnIndex() < get.callIndex());
    if (isLoss) {
      Sentence although =
          Sentence.of(
              ", although a later get by %s (%s) found the topic empty",
              get.process(), Findings.at(get.callNanos()));
      Sentence explanation = Conditions.explainLost(lost, although, unknownGets.size());
      return new Violation(Kind.LOST, history.topic, explanation, operations, subHistory);
    }
    return new Violation(
        Kind.FALSE_EMPTY,
        history.topic,
        explainFalseEmpty(get, delivered, lost, unknownGets.size()),
        operations,
        subHistory);
  }

  private Sentence explainFalseEmpty(
      Operation get, List<Integer> delivered, List<Operation> lost, int takers) {
    List<Sentence> messages = new ArrayList<>();
    for (int put : delivered) {
      Operation message = history.puts.get(put);
      messages.add(
          Sentence.of(
              "%s %s",
              message.value(), fromTo(message.returnNanos(), history.gets[put].callNanos())));
    }
    if (!lost.isEmpty()) {
      messages.add(
          Sentence.of(
              "%s since %s%s",
              Conditions.values(lost),
              Sentence.time(lost.getFirst().returnNanos()),
              takers == 0
                  ? ""
                  : " (of which gets of unknown outcome can have taken " + takers + ")"));
    }
    return Sentence.of(
        "a get by %s found the topic empty %s, although it contained messages all that time: %s.",
        get.process(), fromTo(get.callNanos(), get.returnNanos()), Sentence.join(", ", messages));
  }

  private static Sentence fromTo(long fromNanos, long toNanos) {
    return Sentence.of("from %s to %s", Sentence.time(fromNanos), Sentence.time(toNanos));
  }
}
