package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.nemesis.FaultKinds;
import io.mq.ctl.chaos.verdict.Timeline.Leader;
import io.mq.shared.check.Accounting;
import io.mq.shared.check.Violation;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The first sentence of a verdict: what it took, what happened, and how often. For example, {@code
 * No fault needed: two overlapping gets took the same message (523 doubled, 477 lost).}
 *
 * @param knownCause what it took, if that is known from more than the history
 */
record Headline(
    HistoryVerdict history, Timeline timeline, Violation worst, Optional<String> knownCause) {

  Headline(HistoryVerdict history, Timeline timeline, Violation worst) {
    this(history, timeline, worst, Optional.empty());
  }

  String sentence() {
    return title() + (counts().isEmpty() ? "" : " (" + counts() + ")") + ".";
  }

  /** Returns the sentence without its counts and its full stop. */
  String title() {
    return knownCause.orElseGet(this::cause) + ": " + pattern();
  }

  private String cause() {
    List<Leader> rivals = timeline.rivals();
    if (!rivals.isEmpty()) {
      return String.join(" and ", rivals.stream().map(Leader::node).distinct().toList())
          + " both led term "
          + rivals.getFirst().term();
    }
    long end = worst.operations().getLast().returnIndex();
    List<FaultEvent> faults = beginnings().stream().filter(fault -> fault.index() < end).toList();
    if (faults.isEmpty()) {
      return "No fault needed";
    }
    Optional<Leader> stale = timeline.staleLeader();
    if (stale.isPresent()) {
      return "The old leader " + stale.get().node() + " never stepped down";
    }
    boolean isLoss = worst.kind() == Violation.Kind.LOST;
    long acknowledged = worst.operations().getFirst().returnIndex();
    List<FaultEvent> suspects =
        faults.stream().filter(fault -> !isLoss || fault.index() > acknowledged).toList();
    Set<String> restarted = new TreeSet<>();
    suspects.stream()
        .filter(fault -> FaultKinds.restarts(fault.action()))
        .forEach(fault -> restarted.addAll(List.of(fault.node().split(" "))));
    if (isLoss && restarted.containsAll(timeline.nodes())) {
      return "All nodes had been restarted in between";
    }
    Optional<FaultEvent> network =
        Stream.concat(
                history.history().faultsDuring(worst.operations().getFirst()).stream(),
                suspects.stream())
            .filter(fault -> isLoss && restarted.isEmpty())
            .filter(fault -> FaultKinds.isNetwork(fault.action()))
            .findFirst();
    if (network.isPresent()) {
      return "During " + network.get().action() + " of " + network.get().node();
    }
    FaultEvent suspect = suspects.isEmpty() ? faults.getLast() : suspects.getLast();
    String what = "After " + suspect.action();
    return FaultKinds.isOfClients(suspect.action()) ? what : what + " of " + suspect.node();
  }

  private List<FaultEvent> beginnings() {
    Map<Long, FaultEvent> first = new LinkedHashMap<>();
    history.history().faults().forEach(event -> first.putIfAbsent(event.op(), event));
    return List.copyOf(first.values());
  }

  private String pattern() {
    String things = history.isOfQueue() ? "messages" : "values";
    if (worst.kind() == Violation.Kind.LOST) {
      return "acknowledged " + things + " are gone";
    }
    if (worst.kind() == Violation.Kind.DUPLICATE) {
      return haveOverlappingGets()
          ? "two overlapping gets took the same message"
          : things + " came out twice";
    }
    if (worst.kind() == Violation.Kind.PHANTOM) {
      if (worst.operations().getFirst().outcome() == Operation.Outcome.FAIL) {
        return things + " came out that had been refused";
      }
      return otherTopic()
          .map(topic -> "a message put to " + topic + " came out of " + worst.topic())
          .orElse(things + " came out that were never put");
    }
    return worst.kind().headline();
  }

  private boolean haveOverlappingGets() {
    List<Operation> gets =
        worst.operations().stream().filter(o -> o.kind() == Operation.Kind.DEQUEUE).toList();
    return gets.size() == 2 && gets.getLast().callIndex() < gets.getFirst().returnIndex();
  }

  private Optional<String> otherTopic() {
    Object value = worst.operations().getLast().value();
    return history.history().operations().stream()
        .filter(o -> o.kind() == Operation.Kind.ENQUEUE && o.value().equals(value))
        .map(Operation::topic)
        .filter(topic -> !topic.equals(worst.topic()))
        .findFirst();
  }

  /** Returns a text such as {@code 523 doubled, 477 lost}, which may be empty. */
  String counts() {
    Accounting counts = history.report().accounting();
    List<String> parts = new ArrayList<>();
    add(parts, counts.lost(), "lost");
    add(parts, counts.duplicated(), "doubled");
    add(parts, counts.phantoms(), "invented");
    add(parts, counts.reordered(), "out of order");
    return String.join(", ", parts);
  }

  private static void add(List<String> parts, long count, String what) {
    if (count > 0) {
      parts.add(count + " " + what);
    }
  }
}
