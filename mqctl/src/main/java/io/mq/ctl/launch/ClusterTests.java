package io.mq.ctl.launch;

import io.mq.ctl.chaos.tests.TestHost;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.FolderProcesses;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.sidecar.SidecarConfig;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs the user's tests where the clients of a cluster run. */
record ClusterTests(Cluster cluster) implements TestHost {

  @Override
  public List<String> commandLine(List<String> command) {
    ClusterState state = cluster.state();
    return Inside.onNode(
        cluster.folder(), state, Containers.ofTests(state).orElse(NodeId.CLIENT), command);
  }

  @Override
  public void requireFolder(Path directory) {
    Inside.requireFolderOfTests(cluster.folder(), cluster.state(), directory);
  }

  @Override
  public Map<String, String> variables() {
    ClusterState state = cluster.state();
    List<NodeRecord> nodes = Containers.targets(state).stream().map(state::node).toList();
    Map<String, String> variables =
        new LinkedHashMap<>(FolderProcesses.mark(cluster.folder().path()));
    variables.put(SidecarConfig.CLIENT_VARIABLE, "tests");
    variables.put("MQ_CLUSTER", cluster.folder().name());
    variables.put("MQ_NODES", list(nodes, node -> node.id().toString()));
    variables.put("MQ_ADDRESSES", list(nodes, node -> node.host() + ":" + node.port()));
    variables.put("MQ_URLS", list(nodes, NodeRecord::clientUrl));
    for (NodeRecord node : state.nodes()) {
      String prefix = "MQ_" + node.id().toString().toUpperCase(Locale.ROOT);
      variables.put(prefix + "_HOST", node.host());
      variables.put(prefix + "_PORT", Integer.toString(node.port()));
      variables.put(prefix + "_URL", node.clientUrl());
    }
    return variables;
  }

  private static String list(List<NodeRecord> nodes, Function<NodeRecord, String> text) {
    return nodes.stream().map(text).collect(Collectors.joining(","));
  }

  @Override
  public Path folder() {
    return AssertionFolder.ofTests(cluster.folder()).create().path();
  }

  @Override
  public Map<String, AssertionFolder> assertionsOfNodes() {
    ClusterState state = cluster.state();
    Map<String, AssertionFolder> folders = new LinkedHashMap<>();
    state
        .program()
        .ifPresent(
            other ->
                state
                    .nodeIds()
                    .forEach(
                        node ->
                            folders.put(
                                node.toString(),
                                AssertionFolder.of(cluster.folder(), other.program(), node))));
    return folders;
  }
}
