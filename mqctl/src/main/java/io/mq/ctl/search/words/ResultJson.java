package io.mq.ctl.search.words;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.SightText;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of a search for programs. The names are stable. */
record ResultJson(SearchResult summary) {
  Map<String, Object> asMap() {
    List<Map<String, Object>> others = summary.otherFindings.stream().map(this::asMap).toList();
    Map<String, Object> map =
        Json.object(
            "folder", summary.folder.toString(),
            "verdict", summary.verdict().status().name(),
            "reason", summary.verdict().reason(),
            "back_within", summary.backWithin.orElse(null),
            "fault_ms", summary.pace.map(Pace::forMillis).orElse(null),
            "cells", summary.cells.stream().map(this::asMap).toList(),
            "points", summary.coverage.map(it -> it.asMap(others)).orElse(null),
            "test_failures", summary.failures.asMaps(),
            "left", summary.left.list(),
            "left_ms", null,
            "not_tried", summary.untried.untried(),
            "notes", summary.notes());
    map.putAll(summary.triage.review.asMap());
    map.put("storms", summary.storms.asMaps());
    map.put("situations", SightText.asMaps(summary.played));
    map.put("diagnostics", Finding.asMaps(summary.all()));
    map.put("also_seen", summary.seen.asMaps());
    map.put("raft_rules", summary.raft.map(RaftText::asMap).orElse(null));
    return map;
  }

  private Map<String, Object> asMap(Cell cell) {
    Finding entry = summary.triage.of(cell.outcome());
    Map<String, Object> map =
        Json.object(
            "service", cell.service().name(),
            "fault", cell.outage().word(),
            "verdict", cell.is(Outcome.Kind.IDLE) ? "SKIPPED" : entry.status().name(),
            "result", OutcomeText.label(cell),
            "reason", entry.reason(),
            "same_as", cell.twin().map(Service::name).orElse(null),
            "back_ms", cell.is(Outcome.Kind.BACK) ? cell.outcome().backMillis() : null,
            "failures", cell.outcome().failures());
    map.putAll(evidence(cell.outcome(), cell.finding()));
    return marked(map, entry);
  }

  private Map<String, Object> asMap(Suspicion finding) {
    Finding entry = summary.triage.of(finding.outcome());
    Map<String, Object> map =
        Json.object(
            "verdict", entry.status().name(),
            "result", OutcomeText.label(finding.outcome()),
            "reason", entry.reason(),
            "shown_by",
                finding.also().isEmpty() ? List.of(finding.subject().name()) : finding.also());
    map.putAll(evidence(finding.outcome(), Optional.of(finding)));
    return marked(map, entry);
  }

  private static Map<String, Object> marked(Map<String, Object> map, Finding finding) {
    finding.accepted().ifPresent(_ -> map.put("verdict", "ACCEPTED"));
    map.put("accepted", finding.accepted().orElse(null));
    return map;
  }

  private Map<String, Object> evidence(Outcome outcome, Optional<Suspicion> finding) {
    Optional<Tries> tries = finding.map(Tries::of);
    Optional<RunFolder> files =
        Optional.of(outcome.run().folder())
            .filter(name -> !name.isEmpty())
            .map(summary.folder::resolve)
            .map(RunFolder::new);
    return Json.object(
        "new_clusters", tries.map(Tries::newClusters).orElse(0),
        "repeated", tries.map(Tries::repeated).orElse(0),
        "log", outcome.quote().details(),
        "folder", files.map(each -> each.path().toString()).orElse(null),
        "schedule", files.map(each -> each.schedule().toString()).orElse(null),
        "command", files.map(_ -> outcome.quote().command()).orElse(null));
  }
}
