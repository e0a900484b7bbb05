package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.NodeUser;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.sandbox.UserNamespace;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Nodes in a sandbox. They are still processes of this machine: the one that is saved for a node is
 * the parent of the first process in its pid namespace, and so the ancestor of all the others.
 */
final class SandboxHost extends LocalHost {

  private static final long KILL_MILLIS = 20_000;

  private static final String RECLAIM = "chown -hR 0:0 \"$0\"; chmod -R u+rwX \"$0\"";

  private final ClusterState cluster;

  SandboxHost(ClusterState cluster) {
    this.cluster = cluster;
  }

  /** Returns the user namespace in which the sidecar of a program runs. */
  static UserNamespace userNamespace(OtherProgram program) {
    return NodeUser.inSandbox(program)
        .map(UserNamespace::of)
        .orElseGet(UserNamespace::ofCurrentUser);
  }

  @Override
  public Route route() {
    return new Route(this::dial, 0, _ -> {});
  }

  /**
   * Reaches only the sidecar, and the ports that it forwards for mqctl. This machine's network may
   * have other hosts at the nodes' addresses.
   */
  private InetSocketAddress dial(String host, int port) throws IOException {
    for (ProgramState.Proxy proxy : cluster.program().orElseThrow().proxies()) {
      NodeRecord node = cluster.node(proxy.to());
      if (node.host().equals(host) && node.port() == port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port());
      }
    }
    if (!host.equals(ProgramState.CONTROL_IP)) {
      throw new IOException(host + " is in a sandbox; use mqctl exec, or publish the port");
    }
    return new InetSocketAddress(host, port);
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    NodeProgram program = NodeProgram.find(environment, state.program().map(ProgramState::program));
    Containers.of(state, node.id())
        .ifPresent(container -> new Containers(folder, state).install(container, environment));
    return node.with(Optional.of(program.start(folder, state, node)));
  }

  /** Each node has a network of its own, whose ports nobody else can take. */
  @Override
  public void requireStartable(List<NodeRecord> nodes) {}

  /** The end of the first process of a namespace is complete only when all others have ended. */
  @Override
  public boolean signal(NodeRecord node, Signal signal) {
    if (signal == Signal.TERM && Containers.of(cluster, node.id()).isPresent()) {
      // As with docker stop, only the first process of a container gets its stop signal.
      List<ProcessHandle> scripts =
          node.process().map(LocalProcess::new).flatMap(LocalProcess::find).stream()
              .flatMap(LocalProcess::children)
              .flatMap(ProcessHandle::children)
              .filter(Containers::isScript)
              .toList();
      if (!scripts.isEmpty()) {
        scripts.forEach(ProcessHandle::destroy);
        return true;
      }
    }
    List<LocalProcess> first =
        node.process().filter(_ -> signal == Signal.KILL).map(LocalProcess::new).stream()
            .flatMap(parent -> parent.find().stream())
            .flatMap(LocalProcess::children)
            .flatMap(child -> LocalProcess.of(child).stream())
            .toList();
    boolean ran = super.signal(node, signal);
    first.forEach(process -> process.awaitEnd(KILL_MILLIS));
    return ran;
  }

  @Override
  public boolean awaitEnd(NodeRecord node, long timeoutMillis) {
    return new LocalProcess(node.process().orElseThrow()).awaitEnd(timeoutMillis);
  }

  @Override
  public void shutDown(
      ClusterFolder folder, ClusterState state, long graceMillis, Progress progress) {
    new SidecarProcess(folder, state).stop();
  }

  @Override
  public void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress) {
    nodes.forEach(node -> reclaim(folder.nodeFolder(node), state));
    super.deleteData(folder, state, nodes, progress);
  }

  @Override
  public void purge(ClusterFolder folder, ClusterState state, Progress progress) {
    reclaim(folder.path(), state);
    super.deleteData(folder, state, state.nodeIds(), progress);
  }

  /**
   * Gives mqctl's user the files that a machine has created under other ids, so that they can be
   * deleted. Follows no link, and so leaves a data folder of the user as it is. If it fails, the
   * deletion names the file.
   */
  private static void reclaim(Path files, ClusterState state) {
    OtherProgram program = state.program().orElseThrow().program();
    if (!UserNamespace.isRoot() && NodeUser.inSandbox(program).equals(Optional.of("root"))) {
      var _ =
          UserNamespace.failure(
              userNamespace(program).command(List.of("/bin/sh", "-c", RECLAIM, files.toString())));
    }
  }
}
