package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Service;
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
 * @param coverage empty unless the search has looked for points
 */
record Untried(Map<String, List<String>> untried, Optional<Coverage> coverage) {

  private static final int MAX_NAMED = 3;

  /** A trial that was stopped has no result, but its faults have struck, and a result lists it. */
  static Untried of(Progress progress, Optional<Coverage> coverage, List<Attempt> stopped) {
    Map<String, List<String>> untried = new LinkedHashMap<>();
    untried.put(
        "services",
        progress.untriedServices().stream()
            .filter(service ->
                stopped.stream()
                    .noneMatch(it -> it.nodes().equals(List.of(service.node())) || it.isStorm()))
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
    return new Untried(untried, coverage);
  }

  /**
   * Returns a sentence that names them, or counts them unless it is verbose; empty if all was
   * tried.
   */
  Optional<String> sentence(boolean isVerbose) {
    List<String> parts = new ArrayList<>();
    for (String kind : List.of("service", "fault")) {
      List<String> names = untried.get(kind + "s");
      if (!names.isEmpty()) {
        parts.add(
            Words.count(names.size(), kind)
                + (isVerbose || names.size() <= MAX_NAMED
                    ? " (" + String.join(", ", names) + ")"
                    : ""));
      }
    }
    int points = untried.get("points").size();
    // Once a point was tried, the sentence of the coverage accounts for all of them.
    if (points > 0 && coverage.filter(Coverage::hasTried).isEmpty()) {
      parts.add(
          (coverage.isPresent() ? Words.count(points, "point") : "all points")
              + " (single requests or file operations)");
    }
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of("Not tried: " + String.join("; ", parts) + ".");
  }
}
