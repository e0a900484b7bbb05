package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.FaultReported;
import io.mq.ctl.cluster.events.ClusterEvent.Healed;
import io.mq.ctl.cluster.events.ClusterEvent.Left;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.MembersReported;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.ProgramFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Reason;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.ReturnPlanned;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.ShutDown;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Unblocked;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The lines of the {@code events.jsonl} of a cluster, which has what {@link Actions} records. */
final class ActionJson {

  private static final String KIND = "kind";
  private static final String NODE = "node";
  private static final String TEXT = "text";
  private static final String VERB = "verb";
  private static final String PARTS = "parts";

  private ActionJson() {}

  static Map<String, Object> write(TimedEvent timed) {
    Map<String, Object> json = Json.object("at", timed.at().toString());
    timed.event().subject().ifPresent(node -> json.put(NODE, node.toString()));
    json.putAll(details(timed.event()));
    return json;
  }

  private static Map<String, Object> details(ClusterEvent event) {
    return switch (event) {
      case Commanded(_, Verb verb) -> Json.object(KIND, "commanded", VERB, verb);
      case ReturnPlanned(_, Verb verb, long epochMillis) ->
          Json.object(KIND, "return-planned", VERB, verb, "epochMillis", epochMillis);
      case Returned(_, Verb verb) -> Json.object(KIND, "returned", VERB, verb);
      case StartFailed _ -> Json.object(KIND, "start-failed");
      case Exited(_, OptionalInt code) ->
          Json.object(KIND, "exited", "code", code.isPresent() ? code.getAsInt() : null);
      case Unconfirmed(_, Request request) -> Json.object(KIND, "unconfirmed", "request", request);
      case FaultBegan(String text, long millis, List<Part> parts) ->
          Json.object(KIND, "fault-began", TEXT, text, "millis", millis, PARTS, json(parts));
      case FaultEnded(String text, Reason reason, List<Part> parts) ->
          Json.object(KIND, "fault-ended", TEXT, text, "reason", reason, PARTS, json(parts));
      case Healed(List<NodeId> nodes, boolean isWhole) ->
          Json.object(KIND, "healed", "nodes", NodeNames.ids(nodes), "isWholeCluster", isWhole);
      case Unblocked(List<Part> parts) -> Json.object(KIND, "unblocked", PARTS, json(parts));
      case ShutDown _ -> Json.object(KIND, "shut-down");
      case Note(ClusterEvent.Type type, _, String text) ->
          Json.object(KIND, "note", "type", type, TEXT, text);
      case FaultReported _,
          RoleChanged _,
          MembersReported _,
          Committed _,
          ContactChanged _,
          ProgramFailed _,
          Polled _,
          Left _,
          LinksChanged _ ->
          throw new IllegalArgumentException("mqctl does not record " + event);
    };
  }

  private static List<Map<String, Object>> json(List<Part> parts) {
    return parts.stream()
        .map(part -> Json.object(NODE, part.node().toString(), "spec", FaultJson.json(part.spec())))
        .toList();
  }

  /** Reads a line of any release; empty if it is damaged, or of a kind that a later one has. */
  static Optional<TimedEvent> read(JsonObject json) {
    try {
      ClusterEvent event = json.has(KIND) ? event(json) : OldActions.convert(json);
      return Optional.of(TimedEvent.of(Instant.parse(json.text("at")), event));
    } catch (JsonException | IllegalArgumentException | DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static ClusterEvent event(JsonObject json) throws JsonException {
    return switch (json.text(KIND)) {
      case "commanded" -> new Commanded(node(json), Verb.valueOf(json.text(VERB)));
      case "return-planned" ->
          new ReturnPlanned(node(json), Verb.valueOf(json.text(VERB)), json.number("epochMillis"));
      case "returned" -> new Returned(node(json), Verb.valueOf(json.text(VERB)));
      case "start-failed" -> new StartFailed(node(json));
      case "exited" ->
          new Exited(
              node(json),
              json.has("code") ? OptionalInt.of((int) json.number("code")) : OptionalInt.empty());
      case "unconfirmed" -> new Unconfirmed(node(json), Request.valueOf(json.text("request")));
      case "fault-began" -> new FaultBegan(json.text(TEXT), json.number("millis"), parts(json));
      case "fault-ended" ->
          new FaultEnded(json.text(TEXT), Reason.valueOf(json.text("reason")), parts(json));
      case "healed" ->
          new Healed(
              json.texts("nodes").stream().flatMap(id -> WireEvents.node(id).stream()).toList(),
              json.truth("isWholeCluster", false));
      case "unblocked" -> new Unblocked(parts(json));
      case "shut-down" -> new ShutDown();
      case "note" ->
          new Note(
              ClusterEvent.Type.valueOf(json.text("type")),
              WireEvents.node(json.text(NODE, null)),
              json.text(TEXT));
      default -> throw json.wrong(KIND, "a kind of event");
    };
  }

  private static NodeId node(JsonObject json) throws JsonException {
    return WireEvents.node(json.text(NODE)).orElseThrow(() -> json.wrong(NODE, "a node"));
  }

  private static List<Part> parts(JsonObject json) throws JsonException {
    List<Part> parts = new ArrayList<>();
    for (JsonObject part : json.objects(PARTS)) {
      parts.add(new Part(node(part), FaultJson.spec(part.object("spec"))));
    }
    return List.copyOf(parts);
  }
}
