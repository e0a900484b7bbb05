package io.mq.ctl.chaos.drive.session;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.PublishedPort;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Selects the nodes of a cluster and describes them to a test. Thread-safe. */
record Nodes(Cluster cluster) {

  /** How long a test waits for nodes to start or to elect a leader: enough for a busy machine. */
  static final long PATIENCE_MILLIS = 60_000;

  private static final long POLL_MILLIS = 25;
  private static final String LOOPBACK = "127.0.0.1";

  /** Resolves selectors. Unlike a schedule, a test waits for a leader if it has asked for one. */
  List<NodeId> select(String text) {
    List<String> words = List.of(text.strip().split("[\\s,]+"));
    return new NodeSelector(
            cluster.state().nodeIds(),
            () -> SystemStatus.of(cluster.pollHealth()),
            this::awaitLeader,
            RandomGenerator.getDefault())
        .withNames(name -> Containers.selector(cluster.state(), name))
        .resolve(words);
  }

  private NodeId awaitLeader() {
    return Threads.poll(POLL_MILLIS, PATIENCE_MILLIS, () -> cluster.pollHealth().leader())
        .orElseThrow(() -> ClusterException.unreachable("timed out after 1m waiting for a leader."))
        .id();
  }

  /** Returns a copy of a file that publishes {@code {port}}, if its nodes listen there. */
  static ClusterFile reachable(ClusterFile file) {
    Description description = file.description();
    boolean hasPort =
        description.find(Fields.PORT).isPresent()
            || description.get(Fields.PER_NODE).values().stream()
                .anyMatch(it -> it.port().isPresent())
            || file.nodes().stream().anyMatch(node -> node.port().isPresent())
            || file.program().stream()
                .flatMap(program -> program.texts().stream())
                .anyMatch(text -> text.contains("{port}"));
    if (!description.get(Fields.SANDBOX) || !hasPort) {
      return file;
    }
    List<PublishedPort> ports = new ArrayList<>(description.get(Fields.PUBLISH));
    ports.add(new PublishedPort(Optional.empty(), Optional.empty(), Optional.empty()));
    return file.with(Fields.PUBLISH, ports.stream().distinct().toList());
  }

  /**
   * Returns the name of a node, and the addresses at which programs on this machine reach it. In a
   * sandbox, its port leads to {@code {port}}, else to its lowest published one, else is missing.
   */
  Map<String, Object> describe(NodeId id) {
    ClusterState state = cluster.state();
    NodeRecord node = state.node(id);
    Map<String, Object> fields = Json.object("name", id.toString());
    Map<String, Integer> published = new LinkedHashMap<>();
    if (state.isSandboxed()) {
      new TreeMap<>(Inside.published(cluster.folder(), state, id))
          .forEach(
              (inside, at) -> published.put(inside.toString(), URI.create("//" + at).getPort()));
      fields.put("host", LOOPBACK);
      Optional.ofNullable(published.get(Integer.toString(node.port())))
          .or(() -> published.values().stream().findFirst())
          .ifPresent(port ->
              fields.putAll(Json.object("port", port, "url", "http://" + LOOPBACK + ":" + port)));
    } else {
      fields.putAll(Json.object("host", node.host(), "port", node.port(), "url", node.clientUrl()));
    }
    fields.put("published", published);
    return fields;
  }

  List<Map<String, Object>> describe(List<NodeId> nodes) {
    return nodes.stream().map(this::describe).toList();
  }
}
