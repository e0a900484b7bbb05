package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.Contact;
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
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Puts the events of a cluster into words, for every view. */
public record EventText(Vocabulary words) {

  /** Programs get the ids of nodes, and not the names of their services. */
  private static final EventText WITH_IDS =
      new EventText(new Vocabulary(NodeNames.NONE, true, true));

  /** Returns the fields of {@code mqctl events -o json}. */
  public static Map<String, Object> fields(TimedEvent timed) {
    ClusterEvent event = timed.event();
    Optional<RoleChanged> role =
        event instanceof RoleChanged changed ? Optional.of(changed) : Optional.empty();
    return Json.object(
        "at", timed.at().toString(),
        "node", event.subject().map(NodeId::toString).orElse(null),
        "type", event.type().word(),
        "text", role.map(RoleChanged::text).orElseGet(() -> WITH_IDS.text(timed)),
        "role", role.map(RoleChanged::role).orElse(null),
        "term", role.map(RoleChanged::term).orElse(null),
        "leader", role.flatMap(RoleChanged::leader).map(NodeId::toString).orElse(null),
        "commit", event instanceof Committed committed ? committed.index() : null);
  }

  /** Returns the name of the node that an event concerns, or "you" for an action. */
  public String who(ClusterEvent event) {
    return event.type() == ClusterEvent.Type.ACTION
        ? "you"
        : event.subject().map(this::name).orElse("-");
  }

  /** Returns the columns before the text of an event: its local time, who, and its type. */
  public String margin(TimedEvent timed) {
    return String.format(
        Locale.ROOT,
        "%tT.%<tL  %-" + words.nameWidth() + "s  %-7s  ",
        timed.at().atZone(ZoneId.systemDefault()),
        who(timed.event()),
        timed.event().type().word());
  }

  /** Returns what has happened, without the subject that {@link #who} names. */
  public String text(TimedEvent timed) {
    return switch (timed.event()) {
      case Commanded(NodeId node, Verb verb) -> verb.word() + " " + name(node);
      case ReturnPlanned planned -> plan(planned, timed.at());
      case Returned(_, Verb verb) -> "its fault has expired, so mqctl " + verb.word() + "s it";
      case StartFailed _ -> "has not started";
      case Exited(_, OptionalInt code) ->
          code.isPresent()
              ? "exits with code " + code.getAsInt()
              : "is found dead; mqctl has not stopped it";
      case Unconfirmed(_, Request request) ->
          "has not confirmed the " + request.name().toLowerCase(Locale.ROOT).replace('_', ' ');
      case FaultBegan(String text, long millis, List<Part> parts) ->
          (parts.stream().allMatch(part -> part.spec().cutsAllTraffic()) ? "" : "inject ")
              + named(text)
              + " for "
              + Durations.exact(millis);
      case FaultEnded(String text, Reason reason, _) ->
          switch (reason) {
            case CLEARED -> "clear " + named(text);
            case EXPIRED -> named(text) + " has expired";
          };
      case Healed(List<NodeId> nodes, boolean isWhole) -> isWhole ? "heal" : "heal " + names(nodes);
      case Unblocked(List<Part> parts) ->
          "unblock " + names(parts.stream().map(Part::node).distinct().toList());
      case ShutDown _ -> "cluster down";
      case RoleChanged changed -> role(changed);
      case Committed(_, long index) -> "commit " + index;
      case ContactChanged(_, Contact contact) ->
          switch (contact) {
            case ABSENT -> "does not answer";
            case LOST -> "no longer answers";
            case REGAINED -> "answers again";
          };
      case Polled(NodeStatus status, _) -> "is " + status.condition().word();
      case Left _ -> "is no longer a member";
      case LinksChanged _ -> "the faults of the links have changed";
      case FaultReported(_, _, String text) -> named(text);
      case MembersReported(_, String text) -> named(text);
      case ProgramFailed(_, String text) -> named(text);
      case Note(_, _, String text) -> named(text);
    };
  }

  private static String plan(ReturnPlanned planned, Instant now) {
    ZonedDateTime due = Instant.ofEpochMilli(planned.epochMillis()).atZone(ZoneId.systemDefault());
    boolean isSameDay = due.toLocalDate().equals(now.atZone(due.getZone()).toLocalDate());
    return String.format(
        Locale.ROOT,
        "will %s by itself in %s, at " + (isSameDay ? "%tT" : "%tF %<tT"),
        planned.verb().word(),
        Durations.readable(Math.max(0, planned.epochMillis() - now.toEpochMilli())),
        due);
  }

  private String role(RoleChanged changed) {
    if (!words.hasQueues()) {
      // A poll has found this role, which the node may have had for long.
      return words.hasRoles() ? "says it is " + changed.text() : "ready";
    }
    long term = changed.term();
    return switch (changed.role()) {
      case "LEADER" -> "is elected leader of term " + term;
      case "CANDIDATE" -> "asks for votes for term " + term;
      case "PRE_CANDIDATE" -> "has no leader, and asks for pre-votes";
      default ->
          changed
              .leader()
              .map(leader -> "follows " + name(leader) + " in term " + term)
              .orElse("is a follower without a leader in term " + term);
    };
  }

  private String name(NodeId node) {
    return words.name(node.toString());
  }

  private String names(List<NodeId> nodes) {
    return nodes.stream().map(this::name).collect(Collectors.joining(" "));
  }

  /** Only free text needs this, because it has no fields for its nodes. */
  private String named(String text) {
    return words.renamer().in(text);
  }
}
