package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.events.EventFile;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Records what mqctl does to a cluster. An action is recorded before it is carried out, so that no
 * reader of the {@link Timeline} can see its effects first. One that fails needs a second event,
 * such as {@link Unconfirmed}.
 *
 * @param isExpiry whether a timer acts on the nodes, and not the user
 */
public record Actions(ClusterFolder folder, boolean isExpiry) {

  public Actions(ClusterFolder folder) {
    this(folder, false);
  }

  /** Records an event that happens now. */
  public void record(ClusterEvent event) {
    record(List.of(TimedEvent.now(event)));
  }

  /** Records a command such as {@code kill}, once for each node. */
  public void record(Verb verb, Collection<NodeId> nodes) {
    Instant now = Instant.now();
    record(
        nodes.stream()
            .map(node ->
                TimedEvent.of(now, isExpiry ? new Returned(node, verb) : new Commanded(node, verb)))
            .toList());
  }

  /** Records events with their own times, such as an expiry that mqctl notices only later. */
  public void record(List<TimedEvent> events) {
    file().appendJson(events.stream().map(ActionJson::write).toList());
  }

  /** Records an action of the user as free text. */
  public void note(String text) {
    record(new Note(ClusterEvent.Type.ACTION, Optional.empty(), text));
  }

  /** Records the start of a node, and how it had ended, because the start erases that. */
  public void starts(ClusterState state, NodeId node) {
    List<ExitFile.End> ends = new ExitFile(folder, node).read(state);
    // The earlier ends of a container stay where they are.
    record(exits(node, ends.isEmpty() ? ends : List.of(ends.getLast())));
    switch (UnseenEnd.of(this, node, ends)) {
      case NONE -> {}
      case FAILED_START -> record(new StartFailed(node));
      case DEATH -> record(new Exited(node, OptionalInt.empty()));
    }
    record(Verb.START, List.of(node));
  }

  /** Returns the ends of a node whose time is known. */
  static List<TimedEvent> exits(NodeId node, List<ExitFile.End> ends) {
    return ends.stream()
        .filter(end -> end.code().isPresent())
        .map(end ->
            TimedEvent.of(Instant.ofEpochMilli(end.atMillis()), new Exited(node, end.code())))
        .toList();
  }

  /** Returns the recorded events, in the order of their appends. */
  List<TimedEvent> read() {
    try {
      return file().readJson().stream().flatMap(json -> ActionJson.read(json).stream()).toList();
    } catch (IOException e) {
      throw unreadable(file(), e);
    }
  }

  /** Returns the events that a node or its sidecar has saved. */
  List<TimedEvent> savedBy(NodeId node) {
    try {
      return folder.events(node).read().stream().map(WireEvents::timed).toList();
    } catch (IOException e) {
      throw unreadable(folder.events(node), e);
    }
  }

  /** Returns a number that changes with each record. */
  long version() {
    return file().size();
  }

  private EventFile file() {
    return new EventFile(folder.path().resolve("events.jsonl"));
  }

  private static ClusterException unreadable(EventFile file, IOException e) {
    return ClusterException.failed("cannot read " + file.path() + ": " + e.getMessage() + ".");
  }
}
