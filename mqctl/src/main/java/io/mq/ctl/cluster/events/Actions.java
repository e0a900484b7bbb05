package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.events.EventFile;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.NodeEvent;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * Records what mqctl does to a cluster. An action is recorded before it is carried out, so that no
 * reader of the {@link Timeline} can see its effects first. One that fails needs an {@link
 * #outcome}.
 *
 * @param isExpiry whether a timer acts on the nodes, and not the user
 */
public record Actions(ClusterFolder folder, boolean isExpiry) {

  /** The type of these events. */
  public static final String TYPE = "action";

  public Actions(ClusterFolder folder) {
    this(folder, false);
  }

  EventFile file() {
    return new EventFile(folder.path().resolve("events.jsonl"));
  }

  /** Records an action on the whole cluster or its network, such as {@code heal}. */
  public void record(String text) {
    file().append(List.of(event(Instant.now(), null, TYPE, text)));
  }

  /** Records a command such as {@code kill}, once for each node. */
  public void record(String command, Collection<NodeId> nodes) {
    if (isExpiry) {
      nodes.forEach(node -> outcome(node, "its fault has expired, so mqctl " + command + "s it"));
      return;
    }
    Instant now = Instant.now();
    file()
        .append(nodes.stream().map(node -> event(now, node, TYPE, command + " " + node)).toList());
  }

  /**
   * Records what has become of an action or fault on a node, if the node cannot report that itself.
   */
  public void outcome(NodeId node, String text) {
    file().append(List.of(event(Instant.now(), node, "fault", text)));
  }

  /** Records the start of a node, and how it had ended, because the start erases that. */
  public void starts(ClusterState state, NodeId node) {
    List<ExitFile.End> ends = new ExitFile(folder, node).read(state);
    // The earlier ends of a container stay where they are.
    file().append(exits(node, ends.isEmpty() ? ends : List.of(ends.getLast())));
    if (ends.stream().anyMatch(end -> end.code().isEmpty())) {
      String text = "is found dead; mqctl has not stopped it";
      file().append(List.of(event(Instant.now(), node, EventFeed.PROCESS, text)));
    }
    record("start", List.of(node));
  }

  /** Returns the ends of a node whose time is known. */
  static List<NodeEvent> exits(NodeId node, List<ExitFile.End> ends) {
    return ends.stream()
        .filter(end -> end.code().isPresent())
        .map(end ->
            event(
                Instant.ofEpochMilli(end.atMillis()),
                node,
                EventFeed.PROCESS,
                "exits with code " + end.code().getAsInt()))
        .toList();
  }

  private static NodeEvent event(Instant at, NodeId node, String type, String text) {
    String name = node == null ? null : node.toString();
    return new NodeEvent(0, at.toString(), name, type, text, null, null, null, null);
  }
}
