package io.mq.ctl.search.words;

import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Observations.FailedStart;
import io.mq.ctl.search.loop.Observations.Stopped;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.NodeError;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Words what a search has observed without judging it.
 *
 * @param folder of the search
 */
record AlsoSeen(Observations seen, Layout layout, Path folder) {

  /** A terminal shows so many of each sort. */
  private static final int BRIEF = 3;

  /**
   * One observation.
   *
   * @param kind its name for programs
   * @param quotes lines that a node has written
   * @param path of the file or the run that shows it, within the folder of the search
   * @param fields its other fields for programs
   */
  private record Item(
      String kind, String sentence, List<String> quotes, String path, Map<String, Object> fields) {}

  /**
   * Returns the observations, or the most notable ones, in the order in which people should read
   * them.
   */
  private List<Item> items(boolean areAll) {
    return Stream.of(
            seen.forgotten().stream().map(this::item),
            seen.failedStarts().stream().map(this::item),
            seen.stopped().stream().map(this::item),
            seen.lags().stream().map(this::item),
            seen.errors().stream().filter(it -> areAll || !it.isRoutine()).map(this::item))
        .flatMap(some -> areAll ? some : some.limit(BRIEF))
        .toList();
  }

  /** Returns a heading and indented lines; none if nothing was seen that deserves a terminal. */
  List<String> lines(boolean isVerbose) {
    List<Item> shown = items(isVerbose);
    List<String> lines = new ArrayList<>();
    for (Item item : shown) {
      lines.add("  " + item.sentence());
      item.quotes().forEach(it -> lines.add("    | " + it));
      lines.add(
          "    "
              + (item.path().endsWith(".log") ? "log: " : "trial: ")
              + folder.resolve(item.path()));
    }
    int more = items(true).size() - shown.size();
    if (!lines.isEmpty() && more > 0) {
      lines.add("  The report lists " + more + " more.");
    }
    if (!lines.isEmpty()) {
      lines.addFirst("Also seen, and not judged:");
    }
    return lines;
  }

  private Item item(Observed.Forgotten lapse) {
    return new Item(
        "forgotten_state",
        lapse.sentence()
            + (lapse.runs() > 1 ? " Nodes forgot something in " + lapse.runs() + " runs." : ""),
        List.of(),
        lapse.folder() + "/report.html",
        Json.object("runs", (long) lapse.runs()));
  }

  private Item item(FailedStart start) {
    return new Item(
        "failed_start",
        "A cluster failed %s%s: %s"
            .formatted(
                Words.times(start.count()),
                start.wasSupervised() ? " while mqctl traced its files" : "",
                start.problem()),
        start.output(),
        start.file(),
        Json.object("count", (long) start.count()));
  }

  private Item item(Stopped run) {
    return new Item(
        "stopped_trial",
        "The trial %s was stopped before its end.%s"
            .formatted(
                run.trial(),
                run.failure()
                    .map(it -> " It had shown a failure: " + it)
                    .or(() -> run.silence().map(AlsoSeen::words))
                    .orElse("")),
        List.of(),
        run.folder() + "/report.html",
        Json.object(
            "trial", run.trial(),
            "failure", run.failure().orElse(null),
            "silent_ms", run.silence().map(Observed.Silence::millis).orElse(null)));
  }

  private static String words(Observed.Silence silence) {
    return " Nothing had succeeded for %d s, the last %d s of them without a fault."
        .formatted(silence.millis() / 1_000, silence.faultlessMillis() / 1_000);
  }

  private Item item(Observed.Lag lag) {
    String name = layout.service(lag.node()).name();
    return new Item(
        "lagging_replica",
        "%s stayed behind for %d s without a fault, and then caught up. It had applied %d when another node had applied %d."
            .formatted(name, lag.millis() / 1_000, lag.applied(), lag.othersApplied()),
        List.of(),
        lag.folder() + "/report.html",
        Json.object("nodes", List.of(name), "behind_ms", lag.millis()));
  }

  private Item item(NodeError error) {
    List<String> nodes = layout.names(error.nodes());
    List<String> quotes = new ArrayList<>(error.messages());
    if (!error.frame().isEmpty()) {
      quotes.add(error.frame());
    }
    return new Item(
        error.isException() ? "exception" : "error",
        "%s logged %s %s, in %s%s:"
            .formatted(
                Excerpt.and(nodes),
                error.isException() ? "an exception" : "an error",
                Words.times(error.count()),
                Words.count(error.runs(), "run"),
                error.cameWithoutFault() ? ", also without any fault" : ""),
        quotes,
        error.log(),
        Json.object(
            "nodes",
            nodes,
            "count",
            error.count(),
            "runs",
            (long) error.runs(),
            "without_fault",
            error.cameWithoutFault(),
            "frame",
            error.frame().isEmpty() ? null : error.frame()));
  }

  /** Returns them all for programs. The names are stable. */
  List<Map<String, Object>> asMaps() {
    List<Map<String, Object>> maps = new ArrayList<>();
    for (Item item : items(true)) {
      Map<String, Object> map =
          Json.object(
              "kind", item.kind(),
              "text", item.sentence(),
              "lines", item.quotes(),
              "path", folder.resolve(item.path()).toString());
      map.putAll(item.fields());
      maps.add(map);
    }
    return maps;
  }
}
