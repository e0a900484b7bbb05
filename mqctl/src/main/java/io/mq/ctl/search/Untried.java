package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.Excerpt;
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

  /** Returns a short sentence that counts what is too much to name; empty if all was tried. */
  Optional<String> row() {
    Map<String, List<String>> untried = byKind();
    List<String> parts = new ArrayList<>();
    few(untried.get("services"), "service", "services").ifPresent(parts::add);
    few(untried.get("faults"), "outage", "kinds of outage").ifPresent(parts::add);
    int points = untried.get("points").size();
    if (points > 0) {
      parts.add(
          coverage.isEmpty()
              ? "faults at single requests or file operations"
              : "faults at "
                  + Outlook.count(points, "point")
                  + " (single requests or file operations)");
    }
    return Optional.of("Not tried: " + String.join("; ", parts) + ".")
        .filter(_ -> !parts.isEmpty());
  }

  private static Optional<String> few(List<String> names, String noun, String many) {
    return Optional.of(
            names.size() > 3
                ? names.size() + " " + many
                : "the " + noun + (names.size() == 1 ? " " : "s ") + Excerpt.and(names))
        .filter(_ -> !names.isEmpty());
  }
}
