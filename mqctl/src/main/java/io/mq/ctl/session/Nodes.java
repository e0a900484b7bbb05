package io.mq.ctl.session;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Selects the nodes of a cluster and describes them to a test. Thread-safe. */
record Nodes(Cluster cluster) {

  /** How long a test waits for nodes to start or to elect a leader: enough for a busy machine. */
  static final long PATIENCE_MILLIS = 60_000;

  private static final long POLL_MILLIS = 25;

  /** Resolves selectors. Unlike a schedule, a test waits for a leader if it has asked for one. */
  List<NodeId> select(Collection<String> words) {
    return new NodeSelector(
            cluster.state().nodeIds(),
            () -> SystemStatus.of(cluster.health()),
            this::awaitLeader,
            RandomGenerator.getDefault())
        .resolve(words);
  }

  List<NodeId> select(String text) {
    return select(List.of(text.strip().split("[\\s,]+")));
  }

  private NodeId awaitLeader() {
    return Threads.poll(POLL_MILLIS, PATIENCE_MILLIS, () -> cluster.health().leader())
        .orElseThrow(() -> ClusterException.unreachable("timed out after 1m waiting for a leader."))
        .id();
  }

  /** Returns the name of a node, and the addresses at which programs on this machine reach it. */
  Map<String, Object> describe(NodeId node) {
    NodeRecord record = cluster.state().node(node);
    return Json.object(
        "name",
        node.toString(),
        "host",
        record.host(),
        "port",
        record.port(),
        "url",
        record.clientUrl(),
        "published",
        Map.of());
  }

  List<Map<String, Object>> describe(List<NodeId> nodes) {
    return nodes.stream().map(this::describe).toList();
  }
}
