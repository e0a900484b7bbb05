package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.model.ClusterModel;
import io.mq.ctl.e2e.model.ClusterModel.Life;
import io.mq.ctl.e2e.model.ClusterModel.Way;
import io.mq.ctl.e2e.model.Step;
import io.mq.ctl.e2e.model.Step.Term;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares what {@code status}, {@code fault list}, {@code explain} and {@code events} print with a
 * model.
 */
final class ModelViews {

  private static final Pattern ON_LINKS =
      Pattern.compile("(block|delay).* (in|out|both)((?: n\\d+)+)");

  /** No sequence takes so long. */
  private static final long SLACK_MILLIS = TimeUnit.MINUTES.toMillis(9);

  private final Tool mqctl;
  private final ClusterModel model;
  private final Set<String> seenEvents = new HashSet<>();

  ModelViews(Tool mqctl, ClusterModel model) {
    this.mqctl = mqctl;
    this.model = model;
  }

  /** Checks all views after a step, with the leader that is known to serve, if there is one. */
  void check(Step step, Optional<String> leader) throws IOException {
    boolean mayElect = leader.isEmpty() && model.connectedMajority().isPresent();
    if (!mayElect) { // Or else status would wait for an election that nobody asks for.
      checkStatus(leader);
    }
    checkList();
    checkExplanation(leader, mayElect);
    checkEvents(step);
  }

  private String word(NodeId node) {
    return model.life(node).name().toLowerCase(Locale.ROOT);
  }

  private void checkStatus(Optional<String> leader) throws IOException {
    Tool.Ended status = mqctl.run("status -o json");
    assertEquals(
        model.nodes().stream().map(node -> node + " " + word(node)).toList(),
        Tool.rows(status.out()).stream()
            .map(row -> row.text("node", "") + " " + row.text("state", ""))
            .toList(),
        status.toString());
    assertTrue(leader.isEmpty() || status.status() == 0, status.toString());
    checkTimers(status.err());
  }

  private void checkTimers(String text) {
    assertFalse(text.contains("lapsed"), text);
    for (NodeId node : model.nodes()) {
      boolean hasTimer = model.timer(node).isPresent();
      Life life = model.life(node);
      assertEquals(hasTimer && life == Life.DOWN, text.contains(node + " starts again in"), text);
      assertEquals(hasTimer && life == Life.PAUSED, text.contains(node + " resumes in"), text);
    }
  }

  private void checkList() throws IOException {
    Tool.Ended list = mqctl.run("fault list -o json");
    Set<Way> blocked = new HashSet<>();
    List<Way> delayed = new ArrayList<>();
    Map<NodeId, String> absent = new TreeMap<>();
    for (JsonObject row : Tool.rows(list.out())) {
      NodeId node = NodeId.parse(row.text("node")).orElseThrow();
      Matcher links = ON_LINKS.matcher(row.text("fault"));
      if (links.matches()) {
        String state = model.life(node) == Life.UP ? "active" : "waiting";
        assertEquals(state, row.text("state", "active"), list.toString());
        List<Way> ways = ways(node, links.group(2), links.group(3));
        assertFalse(ways.isEmpty(), "a fault of no link: " + list);
        (links.group(1).equals("block") ? blocked : delayed).addAll(ways);
      } else {
        absent.put(node, row.text("effect"));
        checkRemaining(model.timer(node), row.number("remaining_ms", -1), list);
      }
    }
    assertEquals(model.blocked(), blocked, list.toString());
    for (Way way : model.ways((_, _) -> true)) {
      assertEquals(
          model.delays(way), delayed.stream().filter(way::equals).count(), way + " " + list);
    }
    assertEquals(expectedAbsences(), absent, list.toString());
    assertFalse(list.err().contains("cannot reach"), list.toString());
  }

  /** A cluster that is down for good has no faults. */
  private Map<NodeId, String> expectedAbsences() {
    boolean isStopped =
        !model.hasLinkFaults()
            && model.nodes().stream()
                .allMatch(node -> model.life(node) == Life.DOWN && model.timer(node).isEmpty());
    return model.nodes().stream()
        .filter(node -> !isStopped && model.life(node) != Life.UP)
        .collect(Collectors.toMap(node -> node, this::word));
  }

  private List<Way> ways(NodeId node, String direction, String peers) {
    Set<String> named = Set.of(peers.strip().split(" ", -1));
    return List.copyOf(
        model.ways((from, to) ->
            (from.equals(node) && !direction.equals("in") && named.contains(to.toString()))
                || (to.equals(node)
                    && !direction.equals("out")
                    && named.contains(from.toString()))));
  }

  private static void checkRemaining(Optional<Term> timer, long millis, Tool.Ended list) {
    if (timer.isEmpty()) {
      assertEquals(-1, millis, list.toString());
    } else {
      long asked = TimeUnit.MINUTES.toMillis(timer.get() == Term.DAY ? 24 * 60 : 30);
      assertTrue(millis <= asked && millis > asked - SLACK_MILLIS, list.toString());
    }
  }

  private void checkExplanation(Optional<String> leader, boolean mayElect) throws IOException {
    Tool.Ended explained = mqctl.run("explain -o json");
    JsonObject json = Json.parse(explained.out());
    String reasons = String.join("\n", json.texts("reasons"));
    if (!mayElect) {
      assertEquals(leader.isPresent(), json.truth("serves", false), explained.toString());
    }
    for (NodeId node : model.nodes()) {
      assertEquals(model.life(node) == Life.DOWN, reasons.contains(node + " is down"), reasons);
      assertEquals(model.life(node) == Life.PAUSED, reasons.contains(node + " is paused"), reasons);
    }
    checkTimers(reasons);
    assertEquals(model.hasLinkFaults(), reasons.contains("The fault"), reasons);
    String sides =
        model.sides().stream()
            .map(side -> side.stream().map(NodeId::toString).collect(Collectors.joining(" ")))
            .collect(Collectors.joining(" | "));
    assertTrue(
        model.sides().size() > 1
            ? reasons.contains("\"partition " + sides + "\"")
            : !reasons.contains("\"partition "),
        "the sides are " + sides + ":\n" + reasons);
  }

  /** Takes all events so far as checked. */
  void skipEvents() throws IOException {
    var _ = newEvents();
  }

  private List<JsonObject> newEvents() throws IOException {
    List<JsonObject> events = new ArrayList<>();
    for (String line :
        mqctl.run("events -n 10000 -o json --type action,process,fault").done().lines().toList()) {
      if (seenEvents.add(line)) {
        events.add(Json.parse(line));
      }
    }
    return events;
  }

  private void checkEvents(Step step) throws IOException {
    String events =
        newEvents().stream().map(event -> event.text("text", "")).collect(Collectors.joining("\n"));
    assertFalse(
        Pattern.compile("dead|lapsed|wipe|not started|not confirmed the (fault|repair)")
            .matcher(events)
            .find(),
        events);
    for (String expected : eventsOf(step)) {
      assertTrue(Pattern.compile(expected).matcher(events).find(), expected + " in:\n" + events);
    }
  }

  private static List<String> eventsOf(Step step) {
    return switch (step) {
      case Step.End(String command, NodeId node, Term term) ->
          outage(command + " " + node, "start", term);
      case Step.Pause(NodeId node, Term term) -> outage("pause " + node, "resume", term);
      case Step.Start(NodeId node) -> List.of("start " + node);
      case Step.Resume(NodeId node) -> List.of("resume " + node);
      case Step.Restart(NodeId node) -> List.of("start " + node);
      case Step.Delay _ -> List.of("inject .*delay");
      case Step.OnLinks _ -> List.of("partition|blocked");
      case Step.Unblock _ -> List.of("unblock");
      case Step.Heal _ -> List.of("heal");
      case Step.Add() -> List.of("start n");
      case Step.Remove(NodeId node) -> List.of("remove " + node);
      case Step.DownAndUp _ -> List.of("(?s)cluster down.*start n");
      case Step.Put _, Step.Get() -> List.of();
    };
  }

  private static List<String> outage(String command, String ending, Term term) {
    return switch (term) {
      case NOT_GIVEN -> List.of(command);
      case BRIEF -> List.of(command, "has expired, so mqctl " + ending);
      case HALF_HOUR, DAY -> List.of(command, "will " + ending + " by itself in (2|30m)");
    };
  }
}
