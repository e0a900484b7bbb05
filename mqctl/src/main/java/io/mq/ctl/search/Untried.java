package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.finding.ResultText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The services, faults and points that no trial has covered. */
record Untried(Progress progress, Optional<Coverage> coverage) {

  Map<String, List<String>> byKind() {
    Map<String, List<String>> untried = new LinkedHashMap<>();
    untried.put("services", progress.untriedServices().stream().map(Service::name).toList());
    untried.put("faults", progress.untriedOutages().stream().map(Outage::word).toList());
    untried.put("points", coverage.map(Coverage::untried).orElse(List.of("all")));
    return untried;
  }

  String sentence() {
    Map<String, List<String>> untried = byKind();
    List<String> parts = new ArrayList<>();
    for (String kind : List.of("service", "fault")) {
      List<String> names = untried.get(kind + "s");
      if (!names.isEmpty()) {
        parts.add("the " + kind + (names.size() == 1 ? " " : "s ") + String.join(", ", names));
      }
    }
    int points = untried.get("points").size();
    if (coverage.isEmpty()) {
      parts.add("all points");
    } else if (points > 0) {
      parts.add(
          points == 1
              ? "the point \"" + untried.get("points").getFirst() + '"'
              : points + " points, which points.tsv lists");
    }
    return parts.isEmpty()
        ? "Each service, each kind of fault and each point was tried."
        : "Not tried: " + String.join("; ", parts) + ".";
  }

  /** Returns as many of them as fit into one row of a terminal; empty if all was tried. */
  Optional<String> row() {
    Map<String, List<String>> untried = byKind();
    List<String> names = new ArrayList<>(untried.get("services"));
    if (!untried.get("points").isEmpty()) {
      names.add(
          coverage.isEmpty() ? "all points" : Outlook.count(untried.get("points").size(), "point"));
    }
    names.addAll(untried.get("faults"));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(ResultText.oneRow("Not tried: ", names) + ".");
  }
}
