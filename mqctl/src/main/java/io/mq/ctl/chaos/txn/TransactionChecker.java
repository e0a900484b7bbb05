package io.mq.ctl.chaos.txn;

import io.mq.ctl.chaos.txn.CycleSearch.Family;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Violation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** Checks a history of transactions against an isolation level. */
public final class TransactionChecker {

  private TransactionChecker() {}

  /**
   * Reports an example of each anomaly that the level forbids, the worst first, and all levels that
   * the history rules out.
   *
   * @param hasRealTime false if it is unknown when the transactions began
   */
  public static void check(
      Transactions history, Level level, boolean hasRealTime, Findings findings) {
    if (history.problem().isPresent()) {
      findings.undecided(history.problem().get());
      return;
    }
    Map<Anomaly, Violation> found = find(history, hasRealTime);
    List<String> ruledOut =
        Arrays.stream(Level.values())
            .filter(each -> found.keySet().stream().anyMatch(anomaly -> anomaly.rulesOut(each)))
            .map(Level::toString)
            .toList();
    String levels = Evidence.join(ruledOut.stream(), ruledOut.size());
    findings.detail("consistency", level.toString());
    findings.detail("anomalies", found.keySet().stream().map(each -> each.kind().name()).toList());
    findings.detail("rules_out", ruledOut);
    findings.keepOrder();
    String conclusion = " The history rules out " + levels + ".";
    for (Map.Entry<Anomaly, Violation> each : found.entrySet()) {
      if (each.getKey().rulesOut(level)) {
        Violation example = each.getValue();
        findings.violation(
            example.explained(
                example.kind().headline() + ": " + example.explanation() + "." + conclusion));
        conclusion = "";
      }
    }
    if (level == Level.STRICT_SERIALIZABLE && !hasRealTime) {
      findings.undecided(
          "the history has no invocations, which strict-serializable needs; it has no anomaly that"
              + " serializable forbids");
    }
    findings.proven(
        "no anomaly that "
            + level
            + " forbids"
            + found.keySet().stream()
                .findFirst()
                .map(worst -> " (%s rules out %s)".formatted(worst.kind(), levels))
                .orElse(""));
  }

  private static Map<Anomaly, Violation> find(Transactions history, boolean hasRealTime) {
    Evidence evidence = new Evidence(history);
    Inference inference =
        switch (history.model()) {
          case LIST -> new ListInference(history, evidence);
          case REGISTER -> new RegisterInference(history, evidence);
        };
    inference.checkReads();
    Graph graph = new Graph(inference, hasRealTime);
    BitSet all = new BitSet();
    all.set(0, graph.nodeCount());
    BitSet candidates = all;
    boolean hasCycle = false;
    for (Family family : Family.values()) {
      if (family != Family.ANY) {
        CycleSearch search = new CycleSearch(graph, family, candidates);
        candidates = search.onCycles();
        if (candidates.isEmpty()) {
          break;
        }
        hasCycle = true;
        report(search, graph, inference);
      }
    }
    // Any other cycle rules out more, and is easier to understand.
    if (!hasCycle && hasRealTime) {
      report(new CycleSearch(graph, Family.ANY, all), graph, inference);
    }
    return evidence.found();
  }

  private static void report(CycleSearch search, Graph graph, Inference inference) {
    search
        .shortest()
        .ifPresent(
            members -> {
              Cycle cycle = new Cycle(inference, members);
              boolean hasCommitted = Arrays.stream(members).allMatch(graph::hasCommitted);
              inference.evidence.cycle(cycle.anomaly(hasCommitted), cycle.edges());
            });
  }
}
