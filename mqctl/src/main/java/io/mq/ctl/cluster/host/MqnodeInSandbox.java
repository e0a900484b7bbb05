package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.config.OpenAccess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * mqnode with its own variables, on the machine that any other program would get.
 *
 * <p>It gets no {@code MQ_DATA_MARK}, because that file would lie outside the data folder, where a
 * power loss cannot be simulated. {@code --existing} protects it from the loss of its data instead.
 */
record MqnodeInSandbox(NodeProgram.Mqnode mqnode, NodeProgram.Other machine)
    implements NodeProgram {

  @Override
  public List<String> command(
      ClusterFolder folder, ClusterState state, NodeRecord node, List<String> restoreOptions) {
    List<String> command = new ArrayList<>(machine.command(folder, state, node, restoreOptions));
    command.set(0, mqnode.program().toString());
    if (node.hasData()) {
      command.add("--existing");
    }
    return command;
  }

  @Override
  public Map<String, String> environment(ClusterState state, NodeRecord node) {
    Map<String, String> variables = new LinkedHashMap<>(mqnode.environment(state, node));
    variables.put(OpenAccess.VARIABLE, "true"); // Only this machine reaches the sandbox's network.
    variables.putAll(machine.environment(state, node));
    return variables;
  }

  @Override
  public Map<String, String> secrets(ClusterState state) {
    return mqnode.secrets(state);
  }

  @Override
  public List<String> inherited() {
    return mqnode.inherited();
  }

  @Override
  public List<String> launcher(ClusterFolder folder, NodeRecord node) {
    return machine.launcher(folder, node);
  }

  @Override
  public ProcessIdentity start(ClusterFolder folder, ClusterState state, NodeRecord node) {
    machine.prepare(folder, state, node);
    return NodeProgram.super.start(folder, state, node);
  }
}
