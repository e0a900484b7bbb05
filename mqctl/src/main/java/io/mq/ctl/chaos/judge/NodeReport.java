package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What was known about a node from a moment on.
 *
 * @param condition {@code up}, {@code paused}, {@code silent}, {@code down} or {@code gone}
 * @param role such as {@code pre-candidate}; empty if unknown
 * @param leader the leader that the node follows; empty if unknown
 */
public record NodeReport(
    long nanos, String node, String condition, String role, long term, String leader) {

  /** Polls may return so late what a node said before it stopped. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Returns the reports of all nodes by time. */
  public static List<NodeReport> read(List<JsonObject> events, List<FaultEvent> faults)
      throws JsonException {
    List<String> initial = events.isEmpty() ? List.of() : events.getFirst().texts("nodes");
    List<JsonObject> sorted = new ArrayList<>(events);
    sorted.removeIf(event -> !event.has("role") && !event.has("condition"));
    sorted.sort(Comparator.comparingLong(event -> event.number("time", 0)));
    boolean tellsLeaders = sorted.stream().anyMatch(event -> !event.text("leader", "").isEmpty());
    Map<Long, String> leaders = new HashMap<>();
    Map<String, NodeReport> last = new HashMap<>();
    List<NodeReport> reports = new ArrayList<>();
    for (JsonObject event : sorted) {
      String node = event.text("node", "");
      NodeReport before = last.getOrDefault(node, new NodeReport(0, node, "up", "", 0, ""));
      boolean isNewProcess =
          before.isDown() || before.wasRestarted(event.number("time", 0), faults);
      NodeReport next = (isNewProcess ? before.withoutRole() : before).with(event);
      if (!last.containsKey(node) && initial.contains(node)) {
        next = next.at(Math.min(0, next.nanos())); // The first poll is a little later.
      }
      if (next.leads()) {
        leaders.put(next.term(), node);
      } else if (!tellsLeaders && next.role().equals("follower")) {
        next = next.following(leaders.getOrDefault(next.term(), ""));
      }
      if (next.hasStopped() && !before.hasStopped()) {
        next = next.since(before.nanos(), faults);
        long stop = next.nanos();
        reports.removeIf(report -> report.node().equals(node) && report.nanos() >= stop);
      }
      last.put(node, next);
      reports.add(next);
    }
    reports.sort(Comparator.comparingLong(NodeReport::nanos));
    return reports;
  }

  private NodeReport with(JsonObject event) {
    return new NodeReport(
        event.number("time", 0),
        node,
        event.text("condition", "up"),
        event.text("role", role).toLowerCase(Locale.ROOT).replace('_', '-'),
        event.number("term", term),
        event.has("condition") ? leader : event.text("leader", ""));
  }

  /** A quick restart may fall between two polls, so that the node is never seen down. */
  private boolean wasRestarted(long untilNanos, List<FaultEvent> faults) {
    return faults.stream()
        .filter(fault -> fault.timeNanos() > nanos && fault.timeNanos() <= untilNanos)
        .filter(this::affects)
        .anyMatch(fault ->
            FaultCatalog.has(fault.action(), Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS));
  }

  private boolean affects(FaultEvent fault) {
    return fault.node() != null && List.of(fault.node().split(" ")).contains(node);
  }

  private NodeReport withoutRole() {
    return new NodeReport(nanos, node, condition, "", term, "");
  }

  private NodeReport at(long time) {
    return new NodeReport(time, node, condition, role, term, leader);
  }

  private NodeReport following(String other) {
    return new NodeReport(nanos, node, condition, role, term, other);
  }

  /** Returns the same from the beginning of the fault that stopped the node, if one did. */
  private NodeReport since(long lastNanos, List<FaultEvent> faults) {
    return at(
        faults.stream()
            .filter(this::affects)
            .mapToLong(FaultEvent::timeNanos)
            .filter(time -> time <= nanos && time > lastNanos - POLL_NANOS)
            .min()
            .orElse(nanos));
  }

  /** Returns everything but the time. */
  public List<Object> state() {
    return List.of(isDown() ? "down" : role, term, leader);
  }

  /** Returns true if the node led. */
  public boolean leads() {
    return role.equals("leader") && !isDown();
  }

  /** Returns true if the node did not run. */
  public boolean isDown() {
    return condition.equals("down") || condition.equals("gone");
  }

  /** Returns true if the node runs but does nothing. */
  public boolean isDisturbed() {
    return condition.equals("paused")
        || condition.equals("silent")
        || condition.equals("unreachable");
  }

  private boolean hasStopped() {
    return isDown() || condition.equals("paused");
  }
}
