package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.FaultReported;
import io.mq.ctl.cluster.events.ClusterEvent.MembersReported;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.NodeEvent;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts the events that nodes send and save. Nothing else looks into a {@link NodeEvent}. */
public final class WireEvents {

  /** The wire has no field for the reason why a fault has ended. */
  private static final Pattern EXPIRY = Pattern.compile("fault f\\d+ has expired");

  private WireEvents() {}

  static TimedEvent timed(NodeEvent wire) {
    return TimedEvent.of(Instant.parse(wire.at()), convert(wire));
  }

  /** Returns the event without its time. One that lacks what its type needs becomes a note. */
  public static ClusterEvent convert(NodeEvent wire) {
    // Like mqnode itself, this files whatever has no other type under storage.
    ClusterEvent.Type type =
        Arrays.stream(ClusterEvent.Type.values())
            .filter(each -> each.word().equals(wire.type()))
            .findFirst()
            .orElse(ClusterEvent.Type.STORAGE);
    Optional<NodeId> node = node(wire.node());
    if (node.isEmpty()) {
      return new Note(type, node, wire.text());
    }
    return switch (type) {
      case ROLE -> wire.role() == null ? new Note(type, node, wire.text()) : role(node.get(), wire);
      case MEMBERS -> new MembersReported(node.get(), wire.text());
      case FAULT ->
          new FaultReported(node.get(), EXPIRY.matcher(wire.text()).lookingAt(), wire.text());
      case COMMIT -> new Committed(node.get(), Objects.requireNonNullElse(wire.commitIndex(), 0L));
      case ACTION, PEER, STORAGE, PROCESS -> new Note(type, node, wire.text());
    };
  }

  private static RoleChanged role(NodeId node, NodeEvent wire) {
    long term = Objects.requireNonNullElse(wire.term(), 0L);
    return new RoleChanged(node, wire.role(), term, node(wire.leader()), wire.text());
  }

  static Optional<NodeId> node(String name) {
    return Optional.ofNullable(name).flatMap(NodeId::parseFromZero);
  }
}
