package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Left;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.ProgramFailed;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.events.WireEvents;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The lines of the {@code events.jsonl} of a run, whose form is the same in all releases. */
public final class RunEventFile {

  private static final String GONE = "gone";
  private static final String LINKS = "links";
  private static final String FAILURE = "failure";

  private RunEventFile() {}

  /** Returns the first line. */
  public static String header(Instant start, List<NodeId> nodes) {
    return Json.write(
        Json.object("events", 1, "started", start.toString(), "nodes", NodeNames.ids(nodes)));
  }

  /** Returns the line of an event whose time counts from the start of the run. */
  public static String line(TimedEvent timed) {
    Map<String, Object> json = Json.object("time", timed.nanos());
    json.putAll(
        switch (timed.event()) {
          case Polled(NodeStatus status, _) -> poll(status);
          case Left(NodeId node) -> poll(node, GONE);
          case LinksChanged(List<String> cut, List<String> slow) ->
              Json.object("type", LINKS, "cut", cut, "slow", slow);
          case ProgramFailed(NodeId node, String text) ->
              Json.object("type", FAILURE, "node", node, "text", text);
          default -> report(timed);
        });
    return Json.write(json);
  }

  private static Map<String, Object> poll(NodeId node, String condition) {
    return Json.object("type", "state", "node", node, "condition", condition);
  }

  private static Map<String, Object> poll(NodeStatus status) {
    Map<String, Object> json = poll(status.id(), status.condition().word());
    status
        .state()
        .ifPresent(state -> {
          json.put("role", state.role());
          json.put("term", state.term());
          json.put("commit", state.commitIndex());
          json.put("applied", state.appliedIndex());
          json.put("hash", state.hash());
        });
    return json;
  }

  private static Map<String, Object> report(TimedEvent timed) {
    Map<String, Object> json = EventText.fields(timed);
    json.keySet().removeAll(List.of("at", "commit"));
    if (!(timed.event() instanceof RoleChanged)) {
      json.keySet().removeAll(List.of("role", "term", "leader"));
    }
    return json;
  }

  /** Reads a file, which may be missing, up to a line that was cut off. */
  static RunEvents read(Path file) throws IOException {
    long startedNanos = 0;
    List<String> nodes = List.of();
    List<TimedEvent> events = new ArrayList<>();
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      JsonObject json;
      try {
        json = Json.parse(line);
      } catch (JsonException e) {
        break; // The run was killed.
      }
      if (json.has("time")) {
        events.add(new TimedEvent(json.number("time"), event(json)));
      } else {
        nodes = json.texts("nodes");
        Instant started = json.has("started") ? Instant.parse(json.text("started")) : Instant.EPOCH;
        startedNanos = TimedEvent.epochNanos(started);
      }
    }
    return new RunEvents(startedNanos, nodes, events);
  }

  private static ClusterEvent event(JsonObject json) throws JsonException {
    if (json.has("condition")) {
      return json.text("condition").equals(GONE) ? new Left(node(json)) : polled(json);
    }
    String type = json.has("role") ? ClusterEvent.Type.ROLE.word() : json.text("type", "");
    return switch (type) {
      case LINKS -> new LinksChanged(json.texts("cut"), json.texts("slow"));
      case FAILURE -> new ProgramFailed(node(json), json.text("text", ""));
      default ->
          WireEvents.convert(
              new NodeEvent(
                  0,
                  null,
                  json.text("node", null),
                  type,
                  json.text("text", ""),
                  json.text("role", null),
                  json.number("term", 0),
                  json.text("leader", null),
                  null));
    };
  }

  private static Polled polled(JsonObject json) throws JsonException {
    Condition condition =
        Arrays.stream(Condition.values())
            .filter(each -> each.word().equals(json.text("condition", "")))
            .findFirst()
            .orElseThrow(() -> json.wrong("condition", "the condition of a node"));
    Optional<NodeStatus.State> state =
        json.has("role")
            ? Optional.of(
                new NodeStatus.State(
                    json.text("role"),
                    json.number("term", 0),
                    -1,
                    -1,
                    json.number("commit", -1),
                    json.number("applied", -1),
                    json.text("hash", null),
                    Optional.empty()))
            : Optional.empty();
    return new Polled(new NodeStatus(node(json), condition, state), Optional.empty());
  }

  private static NodeId node(JsonObject json) throws JsonException {
    return NodeId.parseFromZero(json.text("node")).orElseThrow(() -> json.wrong("node", "a node"));
  }
}
