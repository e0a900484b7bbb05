package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Field;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.Tls;
import io.mq.shared.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes files that describe a cluster, without its secrets. */
public final class ClusterExport {

  private ClusterExport() {}

  /** Returns a cluster file that creates the same nodes at the same ports, and these topics. */
  public static String yaml(ClusterState state, Map<String, Map<String, Object>> topics) {
    StringBuilder text = new StringBuilder();
    text.append("# Cluster ").append(state.name()).append(". To create it again at the same ports");
    text.append(
        state.nodes().stream().anyMatch(node -> node.overrides().data().isPresent())
            ? " and data directories, run\n"
            : ", run\n");
    text.append(
        "# mqctl cluster down %s --purge, then mqctl cluster up -f FILE.\n"
            .formatted(state.name()));
    text.append("# This file does not contain messages, logs, faults and secrets.\n");
    if (state.nodeIds().getLast().number() > state.nodes().size()) {
      text.append("# New clusters number their nodes from n1.\n");
    }
    return text.append(file(state).with(Fields.TOPICS, topics).toYaml()).toString();
  }

  /** Returns the settings of an existing cluster. */
  static ClusterFile file(ClusterState state) {
    Tls tls = state.access().tls().inFile();
    // Each node names its own data folder.
    Description description =
        state.description().without(field -> field.is(Field.Trait.SECRET) || field == Fields.DATA);
    return new ClusterFile(
        description.with(Fields.NAME, state.name()).with(Fields.TLS, tls),
        state.nodes().stream()
            .map(node ->
                new ClusterFile.Node(
                    state.isSandboxed() ? ClusterFile.Node.ANY.ip() : node.ip(),
                    Optional.of(node.port()),
                    Optional.of(node.internalPort()),
                    node.overrides(),
                    Optional.empty()))
            .toList());
  }

  /** Returns the addresses of all nodes, in the format of the RRMQ course. */
  public static String rrmq(ClusterState state) {
    String prefix = state.kind() instanceof NodeKind.Other other ? other.program().ipPrefix() : "";
    List<Map<String, Object>> addresses =
        state.nodes().stream()
            .map(node -> NodeConfig.address(prefix + node.ip(), node.port(), node.internalPort()))
            .toList();
    return Json.writePretty(Map.of("addresses", addresses)) + "\n";
  }
}
