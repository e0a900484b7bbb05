package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;
import static io.mq.shared.check.Findings.at;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.ctl.checker.txn.WriteOrderSearch.Clash;
import io.mq.ctl.checker.txn.WriteOrderSearch.Refuted;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps the first example of each anomaly, and puts it into words. Arguments are steps. */
final class Evidence {

  /** Of a longer cycle, only the beginning is told. */
  private static final int MAX_EDGES = 1_000;

  private static final int MAX_NAMES = 7;
  private static final int MAX_CLASHES = 3;

  private static final Violation.Kind LOST_WRITE =
      new Violation.Kind("LOST_WRITE", "committed writes are missing from the final reads");

  /** Of a longer list, only the end is shown. */
  private static final int MAX_ELEMENTS = 12;

  private final Transactions history;
  private final States states;
  private final Map<Anomaly, Violation> found = new EnumMap<>(Anomaly.class);

  /** The levels that a search has refuted. */
  private final Map<Anomaly, Level> refuted = new EnumMap<>(Anomaly.class);

  Evidence(Transactions history) {
    this.history = history;
    this.states = history.states;
  }

  /** Returns the examples, the worst anomaly first. */
  List<Violation> found() {
    return List.copyOf(found.values());
  }

  /** Returns the examples that a level forbids, the worst anomaly first. */
  List<Violation> forbiddenBy(Level level) {
    return found.keySet().stream()
        .filter(anomaly -> level.implies(refuted.getOrDefault(anomaly, anomaly.weakest())))
        .map(found::get)
        .toList();
  }

  boolean rulesOut(Level level) {
    return !forbiddenBy(level).isEmpty();
  }

  void garbageRead(int read, int element) {
    add(
        Anomaly.GARBAGE_READ,
        () -> "%s, but no transaction wrote %s to it".formatted(did(read), show(element)),
        read);
  }

  void duplicateAppend(int read, int element) {
    add(
        Anomaly.DUPLICATE_APPEND,
        () -> "%s, which has %s twice".formatted(did(read), show(element)),
        read);
  }

  void abortedRead(int read, int write) {
    add(
        Anomaly.G1A,
        () -> "%s, but %s is from %s, which failed".formatted(did(read), value(write), who(write)),
        read,
        write);
  }

  void intermediateRead(int read, int write, int nextWrite) {
    add(
        Anomaly.G1B,
        () ->
            "%s, but %s went on to write %s after %s"
                .formatted(did(read), who(write), value(nextWrite), value(write)),
        read,
        write);
  }

  void tornAppends(int read, int first, int second) {
    add(
        Anomaly.G1B,
        () ->
            "%s, but %s appended %s directly after %s"
                .formatted(did(read), who(first), value(second), value(first)),
        read,
        first);
  }

  /** Takes two states with the same parent. */
  void incompatibleOrder(int state, int other) {
    int first = states.firstRead(state);
    int second = states.firstRead(other);
    add(
        Anomaly.INCOMPATIBLE_ORDER,
        () ->
            "%s and %s, so %s and %s are in the same place"
                .formatted(
                    did(first),
                    did(second),
                    show(states.lastElement(state)),
                    show(states.lastElement(other))),
        first,
        second);
  }

  void futureRead(int read, int write) {
    add(
        Anomaly.FUTURE_READ,
        () -> "%s before it wrote %s".formatted(did(read), value(write)),
        read);
  }

  void ownWriteMissing(int read, int write) {
    add(Anomaly.INTERNAL, () -> "%s, and then read %s".formatted(did(write), value(read)), read);
  }

  void unrepeatableRead(int first, int second) {
    add(
        Anomaly.INTERNAL,
        () ->
            "%s, and then as %s, which its own writes do not explain"
                .formatted(did(first), value(second)),
        second);
  }

  void lostUpdate(int read, int write, int otherRead, int otherWrite) {
    add(
        Anomaly.LOST_UPDATE,
        () ->
            "%s and %s both read %s as %s and both committed a write to it, of %s and of %s"
                .formatted(
                    who(read),
                    who(otherRead),
                    key(read),
                    value(read),
                    value(write),
                    value(otherWrite)),
        read,
        otherRead);
  }

  Violation missingWrite(int write, int read, int count) {
    Operation writer = history.get(history.owner(write));
    return new Violation(
        LOST_WRITE,
        key(write),
        Sentence.of(
            "%s missing from the final reads: %s and committed %s, but in the end %s",
            count == 1 ? "a committed write is" : count + " committed writes are",
            did(write),
            at(writer.returnNanos()),
            did(read)),
        List.of(writer, history.get(history.owner(read))));
  }

  void noWriteOrder(Refuted proof, Level level) {
    List<Clash> clashes = proof.clashes();
    Anomaly anomaly = isFractured(clashes) ? Anomaly.FRACTURED_READ : Anomaly.NO_WRITE_ORDER;
    List<Operation> members = proof.transactions().stream().map(history::get).toList();
    String sentence =
        "%s%s. %s the dependencies among %s%s"
            .formatted(
                String.join("; ", clashes.stream().limit(MAX_CLASHES).map(this::describe).toList()),
                clashes.size() > MAX_CLASHES
                    ? "; and %d more such choices".formatted(clashes.size() - MAX_CLASHES)
                    : "",
                clashes.size() == 1 ? "Neither fits" : "No combination fits",
                join(members.stream().map(Transactions::name), members.size()),
                switch (level.order()) {
                  case ANY -> "";
                  case SESSION -> " and the order of their sessions";
                  case REAL_TIME -> " and their order in real time";
                });
    refuted.put(anomaly, level);
    found.put(
        anomaly,
        new Violation(
            anomaly.kind(),
            keys(clashes.stream().map(Clash::write)),
            Sentence.data(sentence),
            members));
  }

  /** Returns true if one transaction missed writes of those that it read from. */
  private boolean isFractured(List<Clash> clashes) {
    if (clashes.stream().anyMatch(clash -> clash.read() == NONE)) {
      return false;
    }
    int reader = history.owner(clashes.getFirst().read());
    List<Integer> writers =
        IntStream.range(history.firstStep(reader), history.endStep(reader))
            .filter(history::isKnownRead)
            .map(read -> history.lastWrite(history.stateRead(read)))
            .filter(write -> write != NONE)
            .mapToObj(history::owner)
            .toList();
    return clashes.stream()
        .allMatch(
            c -> history.owner(c.read()) == reader && writers.contains(history.owner(c.rival())));
  }

  private String describe(Clash clash) {
    if (clash.read() == NONE) {
      return "%s and %s both wrote %s, so one must see the other"
          .formatted(who(clash.write()), who(clash.rival()), key(clash.write()));
    }
    return "%s, so %s, which wrote %s, must come before the writer %s or after the reader"
        .formatted(did(clash.read()), who(clash.rival()), value(clash.rival()), who(clash.write()));
  }

  /** Returns a text such as {@code keys x and y}. */
  private String keys(Stream<Integer> steps) {
    List<String> keys =
        steps.map(step -> Values.show(states.keyName(history.key(step)))).distinct().toList();
    return (keys.size() == 1 ? "key " : "keys ") + join(keys.stream(), keys.size());
  }

  private void add(Anomaly anomaly, Supplier<String> sentence, int... steps) {
    if (!found.containsKey(anomaly)) {
      List<Operation> operations =
          Arrays.stream(steps).mapToObj(step -> history.get(history.owner(step))).toList();
      found.put(
          anomaly,
          new Violation(anomaly.kind(), key(steps[0]), Sentence.data(sentence.get()), operations));
    }
  }

  void cycle(Anomaly anomaly, List<Cycle.Edge> all) {
    List<Cycle.Edge> edges = all.subList(0, Math.min(all.size(), MAX_EDGES));
    List<Operation> members = edges.stream().map(edge -> history.get(edge.from())).toList();
    String names = join(members.stream().map(Transactions::name), all.size());
    found.putIfAbsent(
        anomaly,
        new Violation(
            anomaly.kind(),
            keys(edges.stream().map(Cycle.Edge::toStep).filter(step -> step != NONE)),
            all.size() == 2
                ? Sentence.of("each of %s must come before the other", names)
                : Sentence.of(
                    "each of %s must come before the next, and the last before the first", names),
            members,
            members,
            edges.stream().map(this::describe).toList()));
  }

  /** Returns a text such as {@code a, b and c}, or {@code a, b and 7 more}. */
  static String join(Stream<String> all, int count) {
    List<String> names = all.limit(MAX_NAMES).toList();
    if (count > MAX_NAMES) {
      return String.join(", ", names) + " and " + (count - MAX_NAMES) + " more";
    }
    return count < 2
        ? String.join("", names)
        : String.join(", ", names.subList(0, count - 1)) + " and " + names.getLast();
  }

  private Violation.Edge describe(Cycle.Edge edge) {
    Operation from = history.get(edge.from());
    Operation to = history.get(edge.to());
    return new Violation.Edge(
        Transactions.name(from),
        Transactions.name(to),
        edge.kind().label(),
        Sentence.of(
            "%s comes before %s: %s.",
            Transactions.name(from), Transactions.name(to), reason(edge, from, to)));
  }

  private Sentence reason(Cycle.Edge edge, Operation from, Operation to) {
    int first = edge.fromStep();
    int second = edge.toStep();
    boolean isList = history.model() == Model.LIST;
    return switch (edge.kind()) {
      case WRITE_WRITE ->
          isList
              ? Sentence.of("%s after %s appended %s", did(second), who(first), value(first))
              : Sentence.of(
                  "%s, and %s read that and overwrote it with %s",
                  did(first), who(second), value(second));
      case WRITE_READ -> Sentence.of("%s, and %s read %s", did(first), who(second), value(second));
      case WRITE_UNREAD_WRITE ->
          Sentence.of(
              "%s, which was read without the %s that %s appended",
              did(first), value(second), who(second));
      case READ_WRITE ->
          isList
              ? Sentence.of(
                  "%s, without the %s that %s appended", did(first), value(second), who(second))
              : Sentence.of(
                  "%s, which %s replaced with %s", did(first), who(second), value(second));
      case READ_LATER_WRITE ->
          Sentence.of(
              "%s, but after that value was committed, %s began and wrote %s",
              did(first), who(second), value(second));
      case PROCESS -> Sentence.of("%s ran them in this order", from.process());
      case REAL_TIME ->
          Sentence.of(
              "%s ended %s, and %s began %s",
              Transactions.name(from),
              at(from.returnNanos()),
              Transactions.name(to),
              at(to.callNanos()));
      case ONWARD -> throw new IllegalArgumentException("a cycle has no junctions");
    };
  }

  /** Returns a clause such as {@code T3 read key 1 as [4,5]}. */
  private String did(int step) {
    if (!history.isWrite(step)) {
      return "%s read %s as %s".formatted(who(step), key(step), value(step));
    }
    String verb = history.model() == Model.LIST ? "appended" : "wrote";
    return "%s %s %s to %s".formatted(who(step), verb, value(step), key(step));
  }

  private String who(int step) {
    return history.name(history.owner(step));
  }

  private String key(int step) {
    return "key " + Values.show(states.keyName(history.key(step)));
  }

  private String show(int element) {
    return Values.show(states.value(element));
  }

  private String value(int step) {
    Object value = history.value(step);
    if (value instanceof List<?> list) {
      int from = Math.max(0, list.size() - MAX_ELEMENTS);
      List<String> end = list.subList(from, list.size()).stream().map(Values::show).toList();
      return (from > 0 ? "[...," : "[") + String.join(",", end) + "]";
    }
    return value == null ? "empty" : Values.show(value);
  }
}
