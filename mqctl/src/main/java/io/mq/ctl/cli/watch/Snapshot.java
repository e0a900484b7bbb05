package io.mq.ctl.cli.watch;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The content of a frame.
 *
 * @param faults a line for each, as in the list of faults
 * @param events oldest first
 * @param scrolledBack how many of the newest events are hidden
 * @param selected the node to which keys apply; empty if there are no keys
 * @param message the result of the last key, or an empty string
 */
record Snapshot(
    String cluster,
    Vocabulary words,
    String clock,
    ClusterHealth health,
    Connections connections,
    List<String> faults,
    Traffic traffic,
    List<TimedEvent> events,
    int scrolledBack,
    Optional<NodeId> selected,
    String message) {}
