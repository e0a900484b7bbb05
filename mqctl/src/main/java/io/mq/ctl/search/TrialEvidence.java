package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.evidence.LogLine;
import io.mq.ctl.chaos.run.RunResult;
import io.mq.ctl.chaos.run.RunSpec;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.ErrorLine;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.history.Operation;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the tests and the services have said about a trial that failed, and what its verdict rests
 * on.
 */
record TrialEvidence(RunResult result, RunVerdict verdict, Layout layout, List<Operation> tests) {

  private static final int LOG_LINES = 5;
  private static final int SEARCHED_LINES = 1_000;
  private static final int MAX_LOGS = 4;

  /** Returns the most telling lines first; if brief, the calls on files only where they matter. */
  List<String> lines(boolean isBrief) throws IOException {
    List<String> lines = new ArrayList<>();
    Optional<String> culprit = verdict.symptom().flatMap(Symptom::node);
    culprit.ifPresent(
        node -> lines.addAll(lastLines(layout.service(node), LOG_LINES * (isBrief ? 1 : 3))));
    List<String> output =
        tests.reversed().stream()
            .filter(test -> !Set.of(TestEnd.PASSED, TestEnd.CANCELLED).contains(TestEnd.of(test)))
            .findFirst()
            .map(test -> String.valueOf(test.error()).lines().skip(1).toList())
            .orElse(List.of());
    ErrorLine.aroundTest(output, isBrief ? 3 : LOG_LINES)
        .forEach(line -> lines.add("test | " + Excerpt.of(line)));
    if (verdict.facts().evidence().all(FaultBegun.class).isEmpty()) {
      // There is no run without faults to compare with.
      layout.services().stream()
          .filter(service -> !culprit.equals(Optional.of(service.node())))
          .map(service -> lastLines(service, LOG_LINES))
          .filter(log -> !log.isEmpty())
          .limit(MAX_LOGS)
          .forEach(lines::addAll);
    }
    lines.addAll(verdict.errors().lines(culprit));
    // The evidence of an exit is the log, which is already here.
    boolean isOfChecker =
        tests.isEmpty() && verdict.symptom().filter(it -> it.kind() == Symptom.Kind.EXIT).isEmpty();
    verdict.evidence().stream().limit(isOfChecker ? 5 * LOG_LINES : 0).forEach(lines::add);
    verdict
        .story()
        .filter(it -> it.isOfDisk() || !isBrief)
        .ifPresent(it -> lines.addAll(it.lines()));
    verdict.hints().stream().filter(it -> isOfChecker && !lines.contains(it)).forEach(lines::add);
    JsonObject commands = new JsonObject(result.arguments());
    if (!RunSpec.unneeded(commands).isEmpty()) {
      lines.add(
          "variables that were set, and may matter: "
              + String.join(", ", RunSpec.unneeded(commands)));
    }
    if (!isBrief && commands.has("data_command")) {
      lines.add("start on its data: " + commands.text("data_command"));
    }
    if (!isBrief && commands.has("data_problem")) {
      lines.add(verdict.facts().named(commands.text("data_problem")));
    }
    return lines;
  }

  /** The error of a node may lie far above the end. */
  private List<String> lastLines(Service service, int count) {
    List<String> lines =
        new NodeLog(result.folder().logs().resolve(service.node() + ".log"))
            .tail(0, SEARCHED_LINES).stream().filter(line -> !LogLine.isHealthCheck(line)).toList();
    return ErrorLine.around(lines, count).stream()
        .map(line -> service.name() + " | " + Excerpt.of(line))
        .toList();
  }
}
