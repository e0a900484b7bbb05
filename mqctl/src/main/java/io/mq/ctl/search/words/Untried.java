package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Selection;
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
 * @param faults the same faults, by a clause that says why; that may be empty
 * @param coverage empty unless the search has looked for points
 */
record Untried(
    Map<String, List<String>> untried,
    Map<String, List<String>> faults,
    Optional<Coverage> coverage) {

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
    List<Outage> outages =
        progress.untriedOutages().stream()
            .filter(
                outage -> stopped.stream().noneMatch(it -> !it.isStorm() && it.outage() == outage))
            .toList();
    untried.put("faults", outages.stream().map(Outage::word).toList());
    Map<String, List<String>> faults = new LinkedHashMap<>();
    List<Cell> cells = progress.cells();
    Set<Outage> open = progress.open().stream().map(Attempt::outage).collect(Collectors.toSet());
    for (Outage outage : outages) {
      List<Cell> own = cells.stream().filter(it -> it.outage() == outage).toList();
      String why = why(outage, own, open.contains(outage), progress);
      faults.computeIfAbsent(why, _ -> new ArrayList<>()).add(outage.word());
    }
    Set<PointId> points =
        stopped.stream()
            .filter(it -> it.aimed() >= 0)
            .flatMap(it -> it.point().stream())
            .collect(Collectors.toSet());
    untried.put("points", coverage.map(it -> it.untried(points)).orElse(List.of("all")));
    return new Untried(untried, faults, coverage);
  }

  private static String why(Outage outage, List<Cell> cells, boolean isOpen, Progress progress) {
    Layout layout = progress.layout();
    if (layout.misfit(outage).isPresent()) {
      return layout.misfit(outage).get().reasons().getFirst();
    }
    Selection selection = progress.known().options.selection();
    boolean isOfTable = Outage.ofTable().contains(outage);
    boolean isChosen =
        layout.targets().stream()
            .filter(it -> it.fits().contains(outage))
            .anyMatch(it ->
                (isOfTable && selection.includes(it, outage))
                    || selection.includesAtPoints(it, outage));
    if (!isChosen) {
      return "of --only or --skip";
    }
    if (isOpen
        || progress.pace().isEmpty()
        || cells.stream().anyMatch(it -> it.is(Outcome.Kind.UNTRIED))) {
      return "the search has not got that far";
    }
    if (cells.isEmpty()) {
      return outage.needsCallers() ? "it needs a service that another one calls" : "";
    }
    return cells.stream().allMatch(it -> it.outcome().is(Why.NO_HTTP))
        ? "it needs a service that another one calls in plain HTTP/1"
        : "";
  }

  /** Returns a sentence for the faults of each reason, and one for all else that was not tried. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    faults.forEach((why, names) -> {
      if (!why.isEmpty()) {
        String because = names.size() == 1 ? why : why.replace("it needs", "they need");
        lines.add(String.join(", ", names) + ", because " + because);
      }
    });
    List<String> rest = new ArrayList<>();
    if (faults.containsKey("")) {
      rest.add(String.join(", ", faults.get("")));
    }
    if (!untried.get("services").isEmpty()) {
      rest.add("any fault of " + String.join(", ", untried.get("services")));
    }
    // Once a point was tried, the sentence of the coverage accounts for all of them.
    if (!untried.get("points").isEmpty() && coverage.filter(Coverage::hasTried).isEmpty()) {
      rest.add("all points (single requests or file operations)");
    }
    if (!rest.isEmpty()) {
      lines.add(String.join("; ", rest));
    }
    return lines.stream().map(it -> "Not tried: " + it + ".").toList();
  }
}
