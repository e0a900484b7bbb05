package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.ThisMachine.BusyPort;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Nodes as processes of this machine. */
sealed class LocalHost implements Host, NodeRunner permits SandboxHost {

  /** Tests replace it with a host that can also run nodes in their own JVM. */
  static volatile Host instance = new LocalHost();

  private static final long POLL_MILLIS = 25;
  private static final long PORT_RELEASE_MILLIS = 2_000;

  LocalHost() {}

  @Override
  public String name() {
    return "local";
  }

  @Override
  public Optional<String> lacks(Ability ability) {
    return Optional.empty();
  }

  @Override
  public boolean mayBeInProduction() {
    return false;
  }

  @Override
  public Route route() {
    return Route.DIRECT;
  }

  @Override
  public NodeRunner runner() {
    return this;
  }

  @Override
  public Scaling scaling() {
    return Scaling.BY_MQCTL;
  }

  @Override
  public Map<NodeId, RunState> states(Collection<NodeRecord> nodes) {
    Map<NodeId, RunState> states = new LinkedHashMap<>();
    nodes.forEach(node -> states.put(node.id(), stateOf(node.process())));
    return states;
  }

  /** Returns the state of a process; down if there is none. */
  static RunState stateOf(Optional<ProcessIdentity> process) {
    return process
        .map(LocalProcess::new)
        .filter(LocalProcess::isAlive)
        .map(alive -> alive.isPaused() ? RunState.PAUSED : RunState.RUNNING)
        .orElse(RunState.DOWN);
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    requireFreePorts(node);
    NodeProgram program = NodeProgram.find(environment, state.program().map(ProgramState::program));
    return node.with(Optional.of(program.start(folder, state, node)));
  }

  @Override
  public void requireStartable(List<NodeRecord> nodes) {
    nodes.forEach(LocalHost::requireFreePorts);
  }

  /** Waits a moment: the system may free the ports of a killed process after its end. */
  private static void requireFreePorts(NodeRecord node) {
    FreePorts.requireLocal(node.ip());
    for (int port : new int[] {node.port(), node.internalPort()}) {
      if (!Threads.await(
          POLL_MILLIS, PORT_RELEASE_MILLIS, () -> FreePorts.isFree(node.ip(), port))) {
        throw new BusyPort(port, PortOwners.find(port)).error(node.id());
      }
    }
  }

  @Override
  public boolean signal(NodeRecord node, Signal signal) {
    return node.process().filter(process -> new LocalProcess(process).signal(signal)).isPresent();
  }

  @Override
  public boolean awaitEnd(NodeRecord node, long timeoutMillis) {
    LocalProcess process = new LocalProcess(node.process().orElseThrow());
    boolean hasEnded = process.awaitEnd(timeoutMillis);
    if (hasEnded && !node.servesAdminApi()) {
      process.killGroup(); // Another program may have started helpers that detached from it.
    }
    return hasEnded;
  }

  @Override
  public void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress) {
    folder.deleteData(state, nodes, progress);
  }

  @Override
  public void shutDown(
      ClusterFolder folder, ClusterState state, long graceMillis, Progress progress) {
    for (NodeRecord node : state.nodes()) {
      if (DetachedServer.stop(folder, node, graceMillis)) {
        progress.node(node.id(), "had a server that had detached from its command; stopped it");
      }
    }
    new SidecarProcess(folder, state).stop();
  }
}
