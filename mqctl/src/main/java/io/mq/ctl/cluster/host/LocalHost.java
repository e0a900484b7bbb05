package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.Host.Signal;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.config.ClusterFile.NodeOverrides;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Nodes as processes of this machine. */
final class LocalHost implements Host {

  static final Host INSTANCE = new LocalHost();

  private static final long POLL_MILLIS = 25;
  private static final long PORT_RELEASE_MILLIS = 2_000;

  private LocalHost() {}

  @Override
  public String name() {
    return "local";
  }

  @Override
  public Optional<String> lacks(Ability ability) {
    return Optional.empty();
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
  public ClusterState recover(ClusterFolder folder, ClusterState saved) {
    ClusterState state = saved;
    for (NodeRecord node : saved.nodes()) {
      state = state.with(node.id(), find(folder, folder.nodeFolder(node.id()), node.process()));
    }
    return state.withProxies(
        find(folder, folder.path(), saved.program().flatMap(ProgramState::process)));
  }

  /**
   * Returns the process that was started in a directory if it is alive, otherwise the saved one.
   */
  private static Optional<ProcessIdentity> find(
      ClusterFolder folder, Path directory, Optional<ProcessIdentity> saved) {
    Path log = directory.equals(folder.path()) ? folder.proxyLogFile() : directory.resolve("log");
    return saved
        .flatMap(process -> new LocalProcess(process).recognize(log))
        .or(() -> pidFile(directory).flatMap(process -> new LocalProcess(process).recognize(log)))
        .or(() -> saved);
  }

  private static Optional<ProcessIdentity> pidFile(Path directory) {
    Path file = directory.resolve("pid");
    try {
      long pid = Long.parseLong(Files.readString(file).strip());
      // The file is written right after the start of the process.
      return Optional.of(new ProcessIdentity(pid, Files.getLastModifiedTime(file).toMillis()));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<RunningNode> findNodes(List<Long> pids) {
    return ProcessHandle.allProcesses()
        .filter(process -> pids.isEmpty() || pids.contains(process.pid()))
        .flatMap(process -> RunningNode.of(process).stream())
        .toList();
  }

  @Override
  public List<ProcessIdentity> leftovers(ClusterFolder folder) {
    // Listed before the state is read, which contains processes that are started in between.
    List<ProcessIdentity> running;
    try (Stream<Path> entries = Files.list(folder.path())) {
      running =
          Stream.concat(Stream.of(folder.path()), entries.filter(Files::isDirectory).sorted())
              .flatMap(each -> find(folder, each, Optional.empty()).stream())
              .toList();
    } catch (IOException e) {
      return List.of();
    }
    try {
      Optional<ClusterState> state = Host.load(folder);
      return running.stream()
          .filter(process -> state.filter(known -> known.contains(process)).isEmpty())
          .toList();
    } catch (ClusterException e) {
      return running;
    }
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    requireFreePorts(node);
    NodeProgram program = NodeProgram.find(environment, state.program().map(ProgramState::program));
    return node.with(Optional.of(program.start(folder, state, node)));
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
  public List<NodeRecord> place(ClusterState state, List<NodeId> ids, Set<Integer> takenPorts) {
    String ip = state.nodes().getFirst().ip();
    Iterator<Integer> ports = FreePorts.find(2 * ids.size(), Set.of(ip), takenPorts).iterator();
    List<NodeRecord> placed = new ArrayList<>();
    for (NodeId id : ids) {
      placed.add(NodeRecord.joining(id, ip, ports.next(), ports.next(), NodeOverrides.NONE));
    }
    return placed;
  }

  @Override
  public boolean mayListen(NodeRecord node, int port) {
    return FreePorts.isListening(node.host(), port);
  }

  @Override
  public Optional<BusyPort> busyPort(String ip, int port) {
    return FreePorts.isFree(ip, port)
        ? Optional.empty()
        : Optional.of(new BusyPort(port, PortOwners.find(port)));
  }

  @Override
  public void guardPause(PauseGuard guard, NodeRecord node) {
    node.process().ifPresent(process -> guard.watch(node.id(), new LocalProcess(process)));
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
  public boolean runsProxies(ProgramState program) {
    return stateOf(program.process()) != RunState.DOWN;
  }

  @Override
  public void startProxies(
      ClusterFolder folder, ClusterState state, Progress progress, long timeoutMillis) {
    new ProxyProcess(folder, state).start(progress, timeoutMillis);
  }

  @Override
  public void stopProxies(ClusterFolder folder, ClusterState state) {
    new ProxyProcess(folder, state).stop();
  }
}
