package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.Launcher;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.sidecar.NodeProbes;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Starts and stops the sidecar of nodes that run another program: {@code mqctl sidecar FILE}.
 * Callers hold the cluster's lock.
 */
public record SidecarProcess(ClusterFolder folder, ClusterState state) {

  private static final long MIN_START_MILLIS = 60_000;
  private static final long POLL_MILLIS = 20;
  private static final long STOP_TIMEOUT_MILLIS = 5_000;

  /** Delays buffer up to 64 MiB, and each direction of a connection up to 256 KiB. */
  private static final long HEAP_MIB = 192;

  /** In a sandbox, the JVM would leave its statistics in the folder of another user. */
  private static final String JVM_FLAGS =
      "-XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Xms16m -Xmx";

  private static final String NEEDS_LINUX =
      "they need Linux, whose /proc tells which node has opened a connection";

  /** Returns true if the process runs or is paused. */
  public static boolean isRunning(ProgramState program) {
    return LocalHost.stateOf(program.process()) != RunState.DOWN;
  }

  /** Starts the process if the cluster needs it and it is down, and waits until it listens. */
  public void start(Progress progress, long timeoutMillis) {
    if (state.kind().isMqnode() || isRunning(state.program().get())) {
      return;
    }
    ClusterFolder.writePrivately(folder.sidecarConfigFile(), config().write());
    NodeLog log = new NodeLog(folder.sidecarLogFile());
    long offset = log.size();
    if (state.isSandboxed()) {
      Needs.requireSandbox();
      Needs.requireIds(state.program().get().program());
      new SandboxFiles(folder, state).writeShared();
    }
    Map<String, String> variables =
        new HashMap<>(Map.of("MQ_JAVA_OPTS", JVM_FLAGS + heapMib() + "m"));
    // A short start_timeout is meant for the user's program, not for ours.
    long millis = Math.max(timeoutMillis, MIN_START_MILLIS);
    Optional<KeptSidecar> kept =
        state.isSandboxed() && folder.isTemporary() ? KeptSidecar.lent() : Optional.empty();
    String problem = "did not start";
    if (kept.isPresent()) {
      ProcessIdentity process = kept.get().open(command(KeptSidecar.INPUT), variables, folder);
      folder.save(state.withSidecar(Optional.of(process)));
      if (kept.get().await(millis)) {
        return;
      }
    } else {
      variables.putAll(FolderProcesses.mark(folder.path()));
      List<String> command = command(folder.sidecarConfigFile().toString());
      LocalProcess process =
          DetachedProcess.PLAIN.start(
              "the sidecar", command, variables, folder.path(), folder.sidecarLogFile());
      folder.save(state.withSidecar(Optional.of(process.identity())));
      progress.note("Starting the sidecar, pid " + process.pid() + ".");
      int port = state.program().get().controlPort();
      BooleanSupplier listens = () -> FreePorts.isListening(ProgramState.CONTROL_IP, port);
      var _ =
          Threads.await(POLL_MILLIS, millis, () -> !process.isAlive() || listens.getAsBoolean());
      if (process.isAlive() && listens.getAsBoolean()) {
        return;
      }
      problem = process.isAlive() ? "did not start in time" : "exited during startup";
    }
    throw ClusterException.failed("the sidecar " + problem + ".").quoting(log.lastLines(offset));
  }

  private List<String> command(String file) {
    List<String> command =
        List.of(Launcher.of("mqctl").toAbsolutePath().toString(), "sidecar", file);
    return state.isSandboxed()
        ? SandboxHost.userNamespace(state.program().get().program()).command(command)
        : command;
  }

  private long heapMib() {
    int supervisors = state.disks().isSupervised() ? state.nodes().size() : 0;
    return HEAP_MIB + supervisors * 2L * (Supervisor.MAX_MEMORY_BYTES >> 20);
  }

  private SidecarConfig config() {
    ProgramState program = state.program().orElseThrow();
    Optional<String> noNetworkFaults = state.description().find(Fields.NO_NETWORK_FAULTS);
    boolean lacksLinux = program.program().isSystem() && !Sockets.areVisible();
    Copies.writeForClient(folder, state);
    return new SidecarConfig(
        state.adminToken(),
        program.controlPort(),
        state.nodes().stream()
            .map(node ->
                new SidecarConfig.Node(
                    node.id(),
                    node.clientUrl(),
                    folder.nodeFolder(node.id()).toString(),
                    probes(node)))
            .toList(),
        noNetworkFaults.isPresent() || state.isSandboxed()
            ? List.of()
            : program.proxies().stream().map(this::link).toList(),
        Inside.onClients(folder, state, Copies.clientCommand(folder, state)),
        noNetworkFaults.orElse(lacksLinux ? NEEDS_LINUX : null));
  }

  private Optional<NodeProbes> probes(NodeRecord node) {
    Optional<Container> container = Containers.of(state, node.id());
    OtherProgram program = state.program().orElseThrow().program();
    boolean hasOwnProbe = !program.extras(node.id()).ready().isEmpty();
    if (container.isPresent() && !container.get().usesReady() && !hasOwnProbe) {
      List<String> leader =
          container.get().isSpared()
              ? List.of("false")
              : probe(state.description().get(Fields.LEADER), node);
      return Optional.of(
          new NodeProbes(
              node.host(), new Containers(folder, state).readyProbe(node.id()), leader, 0));
    }
    return program
        .ready(node.id())
        .map(ready ->
            new NodeProbes(
                node.host(),
                probe(ready, node),
                probe(state.description().get(Fields.LEADER), node),
                Inside.onClients(folder, state, ready).size() - ready.size()));
  }

  private List<String> probe(List<String> words, NodeRecord node) {
    Map<String, String> values =
        new NodeProgram.Other(state.program().orElseThrow().program()).values(folder, state, node);
    List<String> probe = words.stream().map(word -> OtherProgram.fill(word, values)).toList();
    return NodeProbes.isCommand(probe) ? Inside.onClients(folder, state, probe) : probe;
  }

  private SidecarConfig.Link link(ProgramState.Proxy proxy) {
    NodeRecord to = state.node(proxy.to());
    int target = proxy.reaches() == PeerPort.PORT ? to.port() : to.internalPort();
    return new SidecarConfig.Link(proxy.from(), proxy.to(), proxy.port(), to.ip(), target);
  }

  void stop() {
    Optional<LocalProcess> process =
        state.program().flatMap(ProgramState::process).map(LocalProcess::new);
    boolean isKept = KeptSidecar.release(folder);
    if (process.isEmpty()) {
      return;
    }
    if (!isKept
        && process.get().signal(Signal.TERM)
        && !process.get().awaitEnd(STOP_TIMEOUT_MILLIS)) {
      process.get().signal(Signal.KILL);
    }
    folder.save(state.withSidecar(Optional.empty()));
  }
}
