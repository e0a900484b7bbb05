package io.mq.shared.check;

import static io.mq.shared.check.Findings.at;

import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The conditions that make a topic's history invalid. See {@code package-info.java}. */
final class Conditions {

  /** Returns the first violation of one condition, if any. */
  interface Condition {
    Optional<Violation> find(TopicHistory history);
  }

  static final List<Condition> FOR_ALL_TOPICS =
      List.of(Conditions::topicCreation, Conditions::phantom, Conditions::duplicate);

  static final List<Condition> FOR_UNIQUE_VALUES =
      List.of(Conditions::beforePut, Conditions::reordered, Conditions::lost, EmptyGets::find);

  private static final int MAX_NAMES = 3;

  private Conditions() {}

  /**
   * A topic is created once and used only after that. It may be older than the history, so only
   * successful creations matter.
   */
  private static Optional<Violation> topicCreation(TopicHistory history) {
    List<Operation> created =
        history.creations.stream().filter(o -> o.outcome() == Outcome.OK).toList();
    if (created.isEmpty()) {
      return Optional.empty();
    }
    Operation first = created.getFirst();
    if (created.size() > 1) {
      Operation second = created.get(1);
      Sentence explanation =
          Sentence.of(
              "topic %s was created twice: %s and %s.",
              history.topic, at(first.returnNanos()), at(second.returnNanos()));
      return Optional.of(
          new Violation(
              Kind.TOPIC_CREATED_TWICE, history.topic, explanation, List.of(first, second)));
    }
    List<Operation> users = new ArrayList<>(history.puts);
    Arrays.stream(history.gets).filter(get -> get != null).forEach(users::add);
    return users.stream()
        .filter(user -> user.returnIndex() < first.callIndex())
        .findFirst()
        .map(user ->
            new Violation(
                Kind.TOPIC_BEFORE_CREATION,
                history.topic,
                Sentence.of(
                    "a %s %s succeeded %s, before the call that created the topic %s.",
                    user.kind() == Operation.Kind.ENQUEUE ? "put to" : "get from",
                    history.topic,
                    at(user.returnNanos()),
                    at(first.callNanos())),
                List.of(user, first)));
  }

  /** Condition 1, first half: a get returned a value that was never put. */
  private static Optional<Violation> phantom(TopicHistory history) {
    if (history.phantoms.isEmpty()) {
      return Optional.empty();
    }
    Operation get = history.phantoms.getFirst();
    Sentence delivered = Sentence.of("%s was delivered %s", get.value(), at(get.returnNanos()));
    for (Operation put : history.refusedPuts) {
      if (put.value().equals(get.value())) {
        Sentence refused =
            delivered.plus(" although its put was refused %s.", at(put.returnNanos()));
        return Optional.of(new Violation(Kind.PHANTOM, history.topic, refused, List.of(put, get)));
      }
    }
    Sentence neverPut = delivered.plus(" but was never put to this topic.");
    return Optional.of(new Violation(Kind.PHANTOM, history.topic, neverPut, List.of(get)));
  }

  /** Condition 2: more gets than puts have the same value. */
  private static Optional<Violation> duplicate(TopicHistory history) {
    if (history.duplicates.isEmpty()) {
      return Optional.empty();
    }
    Operation second = history.duplicates.getFirst();
    List<Operation> all = history.operationsOn(second.value());
    List<Operation> puts = all.stream().filter(o -> o.kind() == Operation.Kind.ENQUEUE).toList();
    Operation first =
        all.stream()
            .filter(o -> o.kind() == Operation.Kind.DEQUEUE)
            .min((a, b) -> Long.compare(a.callIndex(), b.callIndex()))
            .orElse(second);
    Sentence explanation =
        Sentence.of(
            "%s was put %s but delivered %s: to %s %s and to %s %s.",
            second.value(),
            puts.size() == 1 ? "once" : puts.size() + " times",
            puts.size() == 1 ? "twice" : "more often",
            first.process(),
            at(first.returnNanos()),
            second.process(),
            at(second.returnNanos()));
    List<Operation> evidence = puts.size() == 1 ? List.of(puts.getFirst(), first, second) : all;
    return Optional.of(new Violation(Kind.DUPLICATE, history.topic, explanation, evidence));
  }

  /** Condition 1, second half: d_r(v) &lt; e_i(v). */
  private static Optional<Violation> beforePut(TopicHistory history) {
    for (int v = 0; v < history.puts.size(); v++) {
      if (history.getReturn[v] < history.putCall[v]) {
        Operation put = history.puts.get(v);
        Operation get = history.gets[v];
        Sentence explanation =
            Sentence.of(
                "%s was delivered %s, before its put began %s.",
                put.value(), at(get.returnNanos()), at(put.callNanos()));
        return Optional.of(
            new Violation(Kind.BEFORE_PUT, history.topic, explanation, List.of(put, get)));
      }
    }
    return Optional.empty();
  }

  /** Condition 3 for two values that were both delivered. */
  private static Optional<Violation> reordered(TopicHistory history) {
    Overtaking overtaking = new Overtaking(history);
    for (int u = 0; u < history.puts.size(); u++) {
      if (history.gets[u] != null && overtaking.deadline(u) < history.getCall[u]) {
        int v = overtaking.overtaker(u);
        Operation put = history.puts.get(u);
        Operation get = history.gets[u];
        Operation laterPut = history.puts.get(v);
        Operation laterGet = history.gets[v];
        Sentence explanation =
            Sentence.of(
                "%s was acknowledged %s, before the put of %s began %s, but %s was delivered first:"
                    + " its get ended %s, before the get that returned %s began %s.",
                put.value(),
                at(put.returnNanos()),
                laterPut.value(),
                at(laterPut.callNanos()),
                laterPut.value(),
                at(laterGet.returnNanos()),
                put.value(),
                at(get.callNanos()));
        return Optional.of(
            new Violation(
                Kind.REORDERED, history.topic, explanation, List.of(put, get, laterPut, laterGet)));
      }
    }
    return Optional.empty();
  }

  /**
   * Condition 3 for values that were never delivered: each needs its own get of unknown outcome
   * that was called before its deadline D(u).
   */
  private static Optional<Violation> lost(TopicHistory history) {
    Overtaking overtaking = new Overtaking(history);
    long[] overdue = overtaking.undeliveredByDeadline(_ -> TopicHistory.NEVER);
    int takers = 0;
    for (int i = 0; i < overdue.length; i++) {
      int deadline = (int) (overdue[i] >>> 32);
      while (takers < history.unknownCall.length && history.unknownCall[takers] < deadline) {
        takers++;
      }
      if (i + 1 > takers) {
        List<Operation> lost =
            Arrays.stream(overdue, 0, i + 1).mapToObj(u -> history.puts.get((int) u)).toList();
        return Optional.of(lost(history, lost, takers, overtaking.overtaker((int) overdue[i])));
      }
    }
    return Optional.empty();
  }

  /** The overtaker of the last lost message overtakes them all: their deadlines are no later. */
  private static Violation lost(
      TopicHistory history, List<Operation> lost, int takers, int overtaker) {
    Operation laterPut = history.puts.get(overtaker);
    Operation laterGet = history.gets[overtaker];
    Sentence although =
        Sentence.of(
            ", although %s, which was put later (%s), was delivered %s",
            laterPut.value(), at(laterPut.callNanos()), at(laterGet.returnNanos()));
    List<Operation> operations = new ArrayList<>(lost);
    operations.add(laterPut);
    operations.add(laterGet);
    List<Operation> subHistory = new ArrayList<>(operations);
    subHistory.addAll(history.unknownGets.subList(0, takers));
    return new Violation(
        Kind.LOST, history.topic, explainLost(lost, although, takers), operations, subHistory);
  }

  static Sentence explainLost(List<Operation> lost, Sentence although, int takers) {
    if (takers == 0) {
      Operation first = lost.getFirst();
      return Sentence.of(
          "%s was acknowledged %s but never delivered%s.",
          first.value(), at(first.returnNanos()), although);
    }
    return Sentence.of(
        "%d acknowledged messages (%s) were never delivered%s; only %s of unknown outcome had been"
            + " called by then, too few to have taken them all.",
        lost.size(), values(lost), although, takers == 1 ? "1 get" : takers + " gets");
  }

  /** Returns a violation that is proven by all operations that can have affected an answer. */
  static Violation notLinearizable(TopicHistory history) {
    List<Operation> all = new ArrayList<>(history.puts);
    Arrays.stream(history.gets).filter(get -> get != null).forEach(all::add);
    all.addAll(history.empties);
    long end =
        all.stream()
            .filter(o -> o.outcome() == Outcome.OK)
            .mapToLong(Operation::returnIndex)
            .reduce(0, Math::max);
    history.unknownGets.stream().filter(get -> get.callIndex() < end).forEach(all::add);
    Sentence explanation =
        Sentence.of(
            "a FIFO queue cannot execute these %d operations in any order that respects their call"
                + " and return times.",
            all.size());
    return new Violation(Kind.NOT_LINEARIZABLE, history.topic, explanation, all);
  }

  /** Returns {@code m1, m2, m3 and 4 more}. */
  static String values(List<Operation> operations) {
    List<String> names = operations.stream().map(o -> String.valueOf(o.value())).toList();
    String first = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
    int more = names.size() - MAX_NAMES;
    return more > 0 ? first + " and " + more + " more" : first;
  }
}
