package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The services, faults and points that no trial has covered.
 *
 * @param untried the names of the {@code services}, {@code faults} and {@code points}
 * @param knowsPoints whether the search has looked for points
 */
record Untried(Map<String, List<String>> untried, boolean knowsPoints) {

  /** A trial that was stopped has no result, but its faults have struck, and a result lists it. */
  static Untried of(Progress progress, Optional<Coverage> coverage, List<Attempt> stopped) {
    Map<String, List<String>> untried = new LinkedHashMap<>();
    untried.put(
        "services",
        progress.untriedServices().stream()
            .filter(
                service ->
                    stopped.stream()
                        .noneMatch(
                            it -> it.nodes().equals(List.of(service.node())) || it.isStorm()))
            .map(Service::name)
            .toList());
    untried.put(
        "faults",
        progress.untriedOutages().stream()
            .filter(
                outage -> stopped.stream().noneMatch(it -> !it.isStorm() && it.outage() == outage))
            .map(Outage::word)
            .toList());
    Set<String> points =
        stopped.stream()
            .filter(it -> it.aimed() >= 0)
            .map(Attempt::point)
            .collect(Collectors.toSet());
    untried.put("points", coverage.map(it -> it.untried(points)).orElse(List.of("all")));
    return new Untried(untried, coverage.isPresent());
  }

  String sentence() {

    List<String> parts = new ArrayList<>();
    for (String kind : List.of("service", "fault")) {
      List<String> names = untried.get(kind + "s");
      if (!names.isEmpty()) {
        parts.add("the " + kind + (names.size() == 1 ? " " : "s ") + String.join(", ", names));
      }
    }
    int points = untried.get("points").size();
    if (!knowsPoints) {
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

    List<String> parts = new ArrayList<>();
    few(untried.get("services"), "service", "services").ifPresent(parts::add);
    few(untried.get("faults"), "outage", "kinds of outage").ifPresent(parts::add);
    int points = untried.get("points").size();
    if (points > 0) {
      parts.add(
          !knowsPoints
              ? "faults at single requests or file operations"
              : "faults at "
                  + Words.count(points, "point")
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
