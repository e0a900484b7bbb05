package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the actions that release 0.12.0 has recorded as sentences. */
final class OldActions {

  private static final Pattern EXIT = Pattern.compile("exits with code (\\d{1,3})");

  private OldActions() {}

  /** Returns a note with the same words for a sentence that has no typed event. */
  static ClusterEvent convert(JsonObject json) throws JsonException {
    ClusterEvent.Type type = ClusterEvent.Type.valueOf(json.text("type").toUpperCase(Locale.ROOT));
    Optional<NodeId> node = WireEvents.node(json.text("node", null));
    String text = json.text("text");
    return node.flatMap(id -> typed(id, text)).orElse(new Note(type, node, text));
  }

  private static Optional<ClusterEvent> typed(NodeId node, String text) {
    for (Verb verb : Verb.values()) {
      if (text.equals(verb.word() + " " + node)) {
        return Optional.of(new Commanded(node, verb));
      }
      if (text.equals("its fault has expired, so mqctl " + verb.word() + "s it")) {
        return Optional.of(new Returned(node, verb));
      }
    }
    Matcher exit = EXIT.matcher(text);
    if (exit.matches()) {
      return Optional.of(new Exited(node, OptionalInt.of(Integer.parseInt(exit.group(1)))));
    }
    return switch (text) {
      case "has not started" -> Optional.of(new StartFailed(node));
      case "is found dead; mqctl has not stopped it" ->
          Optional.of(new Exited(node, OptionalInt.empty()));
      default -> Optional.empty();
    };
  }
}
