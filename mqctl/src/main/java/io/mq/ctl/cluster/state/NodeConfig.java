package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the configuration files of nodes, in the format of the RRMQ course. */
public final class NodeConfig {

  private NodeConfig() {}

  /** Returns the configuration that suits every mqnode of the cluster. */
  static String write(ClusterState state) {
    return mqnode(state, state.description().find(Fields.TIMING));
  }

  /** Returns the configuration of one node. */
  public static String write(ClusterState state, NodeRecord node) {
    return state.runsMqnode() ? mqnode(state, state.timing(node)) : otherProgram(state, node);
  }

  private static String mqnode(ClusterState state, Optional<NodeTiming> timing) {
    List<Map<String, Object>> addresses = new ArrayList<>();
    for (NodeRecord node : state.nodes()) {
      Map<String, Object> address = Json.object("node", node.id().toString());
      address.putAll(address(node.ip(), node.port(), node.internalPort()));
      addresses.add(address);
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("cluster_id", state.clusterId());
    json.put("addresses", addresses);
    if (state.sharedPort() != 0) {
      json.put("shared_port", state.sharedPort());
    }
    if (!state.setup().hostNames().isEmpty()) {
      json.put("host_names", state.setup().hostNames());
    }
    if (state.description().get(Fields.FORWARD)) {
      json.put("forward", true);
    }
    if (state.description().get(Fields.FAIL_FAST)) {
      json.put("fail_fast", true);
    }
    timing.ifPresent(known -> json.put("timing", known.fields()));
    state
        .description()
        .find(Fields.SNAPSHOTS)
        .ifPresent(snapshots -> json.put("snapshots", snapshots.fields()));
    return Json.writePretty(json) + "\n";
  }

  /**
   * Contains the node's own ports, and for every other node those of the proxies that lead to it.
   */
  private static String otherProgram(ClusterState state, NodeRecord self) {
    ProgramState program = state.program().orElseThrow();
    List<Map<String, Object>> addresses = new ArrayList<>();
    for (NodeRecord node : state.nodes()) {
      int port = program.port(self.id(), node.id(), PeerPort.PORT).orElse(node.port());
      int internalPort =
          program.port(self.id(), node.id(), PeerPort.INTERNAL_PORT).orElse(node.internalPort());
      addresses.add(address(program.program().ipPrefix() + node.ip(), port, internalPort));
    }
    return Json.writePretty(Map.of("addresses", addresses)) + "\n";
  }

  static Map<String, Object> address(String ip, int port, int internalPort) {
    return Json.object("ip", ip, "port", port, "internal_port", internalPort);
  }
}
