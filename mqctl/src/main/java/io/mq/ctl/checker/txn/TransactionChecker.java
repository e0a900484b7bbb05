package io.mq.ctl.checker.txn;

import io.mq.ctl.checker.txn.CycleSearch.Family;
import io.mq.ctl.checker.txn.Level.Order;
import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.ctl.checker.txn.WriteOrderSearch.GaveUp;
import io.mq.ctl.checker.txn.WriteOrderSearch.Refuted;
import io.mq.ctl.checker.txn.WriteOrderSearch.Result;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Checks a history of transactions against an isolation level. */
public final class TransactionChecker {

  private final Level level;
  private final boolean hasRealTime;
  private final Findings findings;
  private final Evidence evidence;
  private final Inference inference;
  private final Graph graph;

  private TransactionChecker(
      Transactions history, Level level, boolean hasRealTime, Findings findings) {
    this.level = level;
    this.hasRealTime = hasRealTime;
    this.findings = findings;
    this.evidence = new Evidence(history);
    this.inference =
        switch (history.model()) {
          case LIST -> new ListInference(history, evidence);
          case REGISTER -> new RegisterInference(history, evidence);
        };
    inference.checkReads();
    this.graph = new Graph(inference, hasRealTime, level.order() == Order.SESSION);
  }

  /**
   * Reports an example of each anomaly that the level forbids, the worst first, and the levels that
   * the history rules out.
   *
   * @param hasRealTime false if it is unknown when the transactions began
   * @param settles tells by its name whether a process makes the final reads of a run
   */
  public static void check(
      Transactions history,
      Level level,
      boolean hasRealTime,
      Predicate<String> settles,
      Findings findings) {
    if (history.problem().isPresent()) {
      findings.undecided(history.problem().get());
      return;
    }
    TransactionChecker checker = new TransactionChecker(history, level, hasRealTime, findings);
    checker.findCycles();
    Optional<String> doubt = checker.searchWriteOrder();
    checker.report(
        doubt,
        hasRealTime ? new MissingWrites(checker.inference, settles).find() : Optional.empty());
  }

  private void findCycles() {
    BitSet all = new BitSet();
    all.set(0, graph.nodeCount());
    BitSet candidates = all;
    boolean hasCycle = false;
    for (Family family : Family.values()) {
      candidates = findCycle(family, Order.ANY, candidates);
      if (candidates.isEmpty()) {
        break;
      }
      hasCycle = true;
    }
    if (!level.isBasic() && !evidence.rulesOut(level) && (hasRealTime || !level.needsRealTime())) {
      boolean isSnapshot = level.isolation() == Level.SNAPSHOT_ISOLATION;
      Family family = isSnapshot ? Family.NO_ADJACENT_ANTI : Family.ALL;
      hasCycle |= !findCycle(family, level.order(), all).isEmpty();
    }
    // Any other cycle rules out more, and is easier to understand.
    if (!hasCycle && hasRealTime) {
      var _ = findCycle(Family.ALL, Order.REAL_TIME, all);
    }
  }

  /** Reports a shortest cycle, and returns all nodes that are on one. */
  private BitSet findCycle(Family family, Order order, BitSet candidates) {
    CycleSearch search = new CycleSearch(graph, family, order, candidates);
    search
        .shortest()
        .ifPresent(members -> {
          Cycle cycle = new Cycle(inference, members, order, family != Family.ALL);
          boolean hasCommitted = Arrays.stream(members).allMatch(graph::hasCommitted);
          evidence.cycle(cycle.anomaly(hasCommitted), cycle.edges());
        });
    return search.onCycles();
  }

  /** Looks for what no cycle shows, and returns why the verdict cannot be OK even without that. */
  private Optional<String> searchWriteOrder() {
    boolean lacksRealTime = level.needsRealTime() && !hasRealTime;
    Level checked = lacksRealTime ? level.isolation() : level;
    // Appends that were never read can be in any order, unless their writers must not overlap.
    boolean mayMatter =
        inference.history.model() == Model.REGISTER
            ? checked.implies(Level.SNAPSHOT_ISOLATION)
            : checked.isolation() == Level.SNAPSHOT_ISOLATION && hasUnreadAppends();
    if (mayMatter && !evidence.rulesOut(checked)) {
      if (!hasRoomFor(checked)) {
        return Optional.of(
            "no anomaly shows, but the search for an order of the writes needs more memory; raise"
                + " the heap with MQ_JAVA_OPTS=-XmxSIZE");
      }
      Result result = search(checked);
      if (result instanceof GaveUp) {
        return Optional.of(
            "no anomaly shows, but the search for an order of the writes that %s allows reached its limit; test with fewer clients"
                .formatted(checked));
      }
      if (result instanceof Refuted refuted) {
        reportAtWeakestLevel(refuted, checked);
      }
    }
    return Optional.of(
            "the history has no invocations, which %s needs; it has no anomaly that %s forbids"
                .formatted(level, checked))
        .filter(_ -> lacksRealTime);
  }

  private boolean hasUnreadAppends() {
    return IntStream.range(0, inference.history.stepCount())
        .filter(inference.history::isWrite)
        .anyMatch(write -> inference.mayHaveCommitted(write) && inference.followsOpenState(write));
  }

  private boolean hasRoomFor(Level at) {
    return inference.history.hasRoomFor(Schedule.extraBytes(graph, at));
  }

  private Result search(Level at) {
    return new WriteOrderSearch(inference, graph, at, findings.settings()).run();
  }

  private void reportAtWeakestLevel(Refuted refuted, Level at) {
    for (Level weaker : List.of(Level.SNAPSHOT_ISOLATION, Level.REPEATABLE_READ)) {
      if (weaker != at
          && at.implies(weaker)
          && hasRoomFor(weaker)
          && search(weaker) instanceof Refuted simpler) {
        evidence.noWriteOrder(simpler, weaker);
        return;
      }
    }
    evidence.noWriteOrder(refuted, at);
  }

  private void report(Optional<String> doubt, Optional<MissingWrites.Finding> missing) {
    List<String> ruledOut =
        Arrays.stream(Level.values())
            .filter(each -> (each.isBasic() || each == level) && evidence.rulesOut(each))
            .map(Level::toString)
            .toList();
    String levels = Evidence.join(ruledOut.stream(), ruledOut.size());
    List<String> anomalies = evidence.found().stream().map(each -> each.kind().name()).toList();
    findings.detail("consistency", level.toString());
    findings.detail("anomalies", anomalies);
    findings.detail("rules_out", ruledOut);
    findings.keepOrder();

    List<Violation> forbidden = evidence.forbiddenBy(level);
    Sentence conclusion = Sentence.of(" The history rules out %s.", levels);
    String remark = "";
    if (missing.isPresent()) {
      Violation loss = missing.get().violation();
      if (missing.get().isLost() || (missing.get().isSettled() && !forbidden.isEmpty())) {
        findings.violation(loss.explained(loss.sentence().plus(".")));
      } else {
        conclusion = conclusion.plus(" Also, %s.", loss.sentence());
        remark = "; but " + loss.explanation();
      }
    }
    for (Violation example : forbidden) {
      findings.violation(
          example.explained(
              Sentence.of("%s: %s.%s", example.kind().headline(), example.sentence(), conclusion)));
      conclusion = Sentence.EMPTY;
    }
    if (doubt.isPresent()) {
      findings.undecided(doubt.get() + remark);
    }
    findings.proven(
        "no anomaly that %s forbids%s%s"
            .formatted(
                level,
                anomalies.isEmpty()
                    ? ""
                    : " (%s rules out %s)".formatted(anomalies.getFirst(), levels),
                remark));
  }
}
