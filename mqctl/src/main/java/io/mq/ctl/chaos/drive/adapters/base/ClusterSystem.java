package io.mq.ctl.chaos.drive.adapters.base;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.NodeExit;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.FileCommands;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.RaftStateSource;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.cluster.fault.Minority;
import io.mq.ctl.cluster.fault.NodePoints;
import io.mq.ctl.cluster.fault.ProgramDisks;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Copies;
import io.mq.ctl.cluster.host.DetachedServer;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.host.PauseGuard;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.host.StatusFollower;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.ctl.os.sidecar.RaftAnswers;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A system whose nodes are the processes of a {@link Cluster}, and which has an admin API. */
public abstract class ClusterSystem implements SystemUnderTest {

  /** The error of a node may stand far above the end of its stack trace. */
  private static final int LAST_OUTPUT_LINES = 1_000;

  private static final long STOP_MILLIS = 8_000;

  private final Cluster cluster;
  private final Traits traits;
  private final AdminClient admin;
  private final Faults faults;
  private final LeasedFaults leasedFaults;
  private final PauseGuard pauseGuard = new PauseGuard();
  private final ClientLogs clientLogs = new ClientLogs();
  private final RaftStateSource raftStates = new RaftStateSource();
  private final Map<NodeId, ProcessIdentity> processes = new HashMap<>();
  private final long sidecarLogSize;
  private final Optional<ProgramState> sidecar;
  private final Optional<StatusFollower> follower;
  private final Optional<Machines> machines;
  private final Map<NodeId, Long> logSizes = new TreeMap<>();

  protected ClusterSystem(Cluster cluster, Traits traits) {
    OlderNodes.requireNone(cluster);
    sidecar = cluster.state().program().filter(SidecarProcess::isRunning);
    follower = sidecar.map(_ -> SupervisorClient.follow(cluster.state()));
    this.cluster = cluster;
    this.traits = traits;
    this.admin = new AdminClient(cluster.state()).forPolling();
    this.faults =
        new Faults(cluster.folder(), follower.isPresent() ? cluster::layout : cluster::state);
    this.leasedFaults = new LeasedFaults(faults);
    nodes().forEach(node -> logSizes.put(node, cluster.log(node).size()));
    cluster
        .layout()
        .nodes()
        .forEach(node -> node.process().ifPresent(it -> processes.put(node.id(), it)));
    sidecarLogSize = new NodeLog(cluster.folder().sidecarLogFile()).size();
    machines = Optional.of(cluster).filter(it -> it.state().isSandboxed()).map(Machines::new);
  }

  /** Returns the traits of a cluster that runs another program. */
  public static Traits traitsOf(int nodes, OtherProgram program) {
    List<Container> containers = program.description().get(Fields.CONTAINERS);
    Offers offers =
        Offers.of(Need.PROCESSES, Need.PAUSE, Need.NETWORK)
            .withIf(program.isSandboxed(), Need.PACKETS, Need.SANDBOX)
            .withIf(program.isSandboxed() && !program.usesAddresses(), Need.NAMES)
            .withIf(program.keepsData(), Need.DATA)
            .withIf(program.hasOwnClocks(), Need.CLOCKS)
            .withIf(program.keepsData() && program.disks().isSupervised(), Need.DISKS)
            .withIf(
                program.keepsData() && program.description().find(Fields.DAMAGE).isPresent(),
                Need.DAMAGE,
                Need.FILES)
            .withIf(!containers.isEmpty(), Need.CONTAINERS);
    Optional<String> noNetworkFaults = program.description().find(Fields.NO_NETWORK_FAULTS);
    if (noNetworkFaults.isPresent()) {
      offers = offers.without(noNetworkFaults.get(), Need.NETWORK);
    }
    if (program.keepsData() && program.description().find(Fields.MEMBERS).isPresent()) {
      offers =
          Minority.of(nodes) > 0
              ? offers.with(Need.WIPE, Need.MEMBERS)
              : offers.without("it needs at least three nodes", Need.WIPE, Need.MEMBERS);
    }
    Optional<String> noDiskFaults = Container.diskRefusal(containers);
    if (noDiskFaults.isPresent()) {
      offers = offers.without(noDiskFaults.get(), Need.DISKS);
    }
    int spared = (int) containers.stream().filter(Container::isSpared).count();
    return new Traits(nodes - spared, offers, program.keepsData());
  }

  /** Starts a client program whose standard error is kept with the logs of the nodes. */
  protected final ClientProgram startClient(
      String name, List<String> command, List<SidecarConfig.Node> addresses) {
    ClientProgram program =
        ClientProgram.of(
            name,
            Inside.onClients(cluster.folder(), cluster.state(), command),
            addresses,
            line -> clientLogs.append(name, line));
    program.addVariables(FolderProcesses.mark(cluster.folder().path()));
    try {
      program.start();
    } catch (IOException e) {
      // The first request tries it again and reports the reason.
    }
    return program;
  }

  public final Cluster cluster() {
    return cluster;
  }

  @Override
  public Traits traits() {
    return traits;
  }

  @Override
  public final List<NodeId> nodes() {
    return cluster.layout().nodeIds();
  }

  /** Returns those nodes that still exist and can be started. */
  protected List<NodeId> startable(List<NodeId> nodes) {
    return nodes;
  }

  /** Returns all nodes that have existed since this object was created. */
  protected Collection<NodeId> everNodes() {
    return nodes();
  }

  /** Returns false for a node whose role means nothing, because it is not part of the cluster. */
  protected boolean isMember(String node) {
    return true;
  }

  @Override
  public final SystemStatus status() {
    return ofMembers(health());
  }

  @Override
  public final SystemStatus recentStatus() {
    return follower
        .map(it -> ofMembers(ClusterHealth.of(cluster.layout(), admin, it::recent)))
        .orElseGet(this::status);
  }

  private SystemStatus ofMembers(ClusterHealth health) {
    return new SystemStatus(
        SystemStatus.of(health).nodes().stream()
            .map(node ->
                isMember(node.id().toString())
                    ? node
                    : new NodeStatus(node.id(), node.condition(), Optional.empty()))
            .toList());
  }

  /** Asks all nodes through their admin API. */
  protected final ClusterHealth health() {
    Instant asked = Instant.now();
    ClusterHealth health = ClusterHealth.of(cluster.state(), admin);
    raftStates.add(health, asked);
    return health;
  }

  @Override
  public final Optional<RaftAnswers.Batch> takeRaftStates(Instant since, boolean often) {
    ClusterState layout = cluster.layout();
    return raftStates.take(
        follower,
        () ->
            layout.nodeIds().stream()
                .map(NodeId::toString)
                .filter(node -> !isMember(node))
                .collect(Collectors.toSet()),
        since,
        often);
  }

  /** mqnode needs no such excuse: it notices that it has lost its data. */
  @Override
  public final boolean takeForeignStart() {
    ClusterState layout = cluster.layout();
    boolean isForeign = false;
    for (NodeRecord node : layout.nodes()) {
      if (node.process().isPresent()) {
        ProcessIdentity before = processes.put(node.id(), node.process().get());
        isForeign |= !node.process().get().equals(before) && !cluster.mayHaveLaunched(node);
      }
    }
    return isForeign && !layout.runsMqnode();
  }

  @Override
  public final void start(List<NodeId> nodes) {
    if (cluster.host().can(Ability.PROCESSES) && !nodes.isEmpty()) {
      cluster.launch(startable(nodes));
      outdated(nodes);
    }
  }

  @Override
  public final List<NodeId> stop(List<NodeId> nodes, boolean gracefully) {
    return outdated(
        gracefully ? cluster.stop(nodes, STOP_MILLIS, Progress.NONE) : cluster.kill(nodes));
  }

  private List<NodeId> outdated(List<NodeId> nodes) {
    follower.ifPresent(it -> it.outdate(nodes));
    return nodes;
  }

  @Override
  public final List<NodeId> terminate(List<NodeId> nodes, Runnable afterSignal) {
    return outdated(cluster.terminate(nodes, STOP_MILLIS, afterSignal));
  }

  @Override
  public final List<NodeId> pause(List<NodeId> nodes) {
    nodes.forEach(node -> pauseGuard.watch(cluster.state().node(node)));
    return outdated(cluster.pause(nodes));
  }

  @Override
  public final String nameOf(NodeId node) {
    return cluster.nameOf(node);
  }

  @Override
  public final boolean hostsTests(NodeId node) {
    return Containers.ofTests(cluster.state()).equals(Optional.of(node));
  }

  @Override
  public final List<NodeId> stopped() {
    Host host = cluster.host();
    return cluster.state().nodes().stream()
        .filter(node -> !host.can(Ability.PROCESSES) || !host.isAlive(node))
        .map(NodeRecord::id)
        .toList();
  }

  @Override
  public final void endStartUp() {
    Containers.endStartUp(cluster.folder(), cluster.state());
  }

  /** Leaves out nodes that were removed or wiped, since many programs exit when they notice. */
  @Override
  public final List<NodeExit> exits() {
    // Only for an mqnode does it matter whether the process is alive.
    ClusterState layout = cluster.layout();
    ClusterState state = layout.kind().isMqnode() ? cluster.state() : layout;
    List<NodeExit> exits = new ArrayList<>();
    for (NodeId node : state.nodeIds()) {
      for (ExitFile.End end : new ExitFile(cluster.folder(), node).read(state)) {
        if (isMember(node.toString())) {
          exits.add(
              new NodeExit(
                  node,
                  end.atMillis(),
                  end.code(),
                  policy(state, node, end),
                  () -> end.lastLines(cluster.log(node))));
        }
      }
    }
    return exits;
  }

  /** mqnode is restarted, as its systemd unit and its chart do. */
  private static NodeExit.Policy policy(ClusterState state, NodeId node, ExitFile.End end) {
    if (Containers.of(state, node).isPresent()) {
      return end.isRestarted() ? NodeExit.Policy.WAS_RESTARTED : NodeExit.Policy.STAYS_DOWN;
    }
    if (state.runsMqnode()) {
      return NodeExit.Policy.RESTART_UNLESS_LOOPING;
    }
    String restart = state.description().get(Fields.RESTART);
    return restart.equals("always") || (restart.equals("on-failure") && end.code().orElse(1) != 0)
        ? NodeExit.Policy.RESTART
        : NodeExit.Policy.STAYS_DOWN;
  }

  @Override
  public final boolean hasEscaped(NodeId node) {
    return nodes().contains(node) && DetachedServer.serves(cluster.state(), node);
  }

  /** The nodes lose their network with the sidecar, and in a sandbox they are killed. */
  @Override
  public final Optional<String> ownFailure() {
    return sidecar
        .filter(atStart -> !SidecarProcess.isRunning(atStart))
        .map(_ -> "mqctl's sidecar ended during the run; see logs/proxies.log");
  }

  @Override
  public final Optional<String> distortion() {
    return machines
        .flatMap(Machines::takeLoss)
        .or(() -> Inside.unsharedFile(cluster.folder(), cluster.state()))
        .or(() -> Copies.changedInput(cluster.folder(), cluster.state()));
  }

  @Override
  public final Optional<String> version() {
    return FileCommands.version(cluster);
  }

  @Override
  public final void resume(List<NodeId> nodes) {
    if (cluster.host().can(Ability.PAUSE)) {
      List<NodeId> present = nodes();
      outdated(cluster.resume(nodes.stream().filter(present::contains).toList()));
    }
  }

  @Override
  public final Injection inject(FaultPlan plan) {
    return leasedFaults.inject(plan);
  }

  @Override
  public final Optional<Disks> disks() {
    return switch (cluster.layout().kind()) {
      case NodeKind.Mqnode _ -> Optional.empty();
      case NodeKind.Other _ -> Optional.of(new ProgramDisks(cluster));
    };
  }

  @Override
  public final Optional<Machines> machines() {
    return machines;
  }

  @Override
  public final Optional<NodePoints> points() {
    return sidecar.map(_ -> new NodePoints(cluster.state()));
  }

  @Override
  public final Optional<ClockRecord> clock(NodeId node) {
    ClusterState state = cluster.layout();
    return state.nodeIds().contains(node) ? SupervisorClient.clock(state, node) : Optional.empty();
  }

  @Override
  public final void heal() {
    leasedFaults.heal();
  }

  @Override
  public final Runnable follow(Consumer<TimedEvent> events, Consumer<Checkpoint> checkpoints) {
    EventFeed feed = new EventFeed(cluster::layout, checkpoints);
    feed.follow(event -> {
      if (!(event.event() instanceof RoleChanged role) || isMember(role.node().toString())) {
        events.accept(event);
      }
    });
    return feed::close;
  }

  @Override
  public final String lastOutput(NodeId node) {
    return ErrorCause.ofExit(cluster.log(node).tail(0, LAST_OUTPUT_LINES))
        .map(ErrorCause::message)
        .orElse("");
  }

  @Override
  public final Map<NodeId, NodeLog> logs() {
    Map<NodeId, NodeLog> logs = new TreeMap<>();
    if (!cluster.state().runsMqnode()) {
      nodes().forEach(node -> logs.put(node, cluster.log(node)));
    }
    return logs;
  }

  @Override
  public final List<String> bugPatterns() {
    return cluster.state().description().get(Fields.FAIL_ON_LOG);
  }

  @Override
  public final Map<NodeId, Long> logStarts() {
    return Map.copyOf(logSizes);
  }

  @Override
  public final Map<NodeId, Path> logFiles() {
    return cluster.layout().nodeIds().stream()
        .collect(Collectors.toMap(node -> node, cluster.folder()::logFile));
  }

  @Override
  public final Map<NodeId, Long> keepLogs(Path folder) throws IOException {
    Map<NodeId, Long> starts = new TreeMap<>();
    Files.createDirectories(folder);
    for (NodeId node : everNodes()) {
      NodeLog log =
          nodes().contains(node) ? cluster.log(node) : new NodeLog(cluster.folder().logFile(node));
      long size = log.size();
      starts.put(node, log.copy(logSizes.getOrDefault(node, 0L), folder.resolve(node + ".log")));
      logSizes.put(node, size);
    }
    clientLogs.save(folder);
    if (Files.exists(cluster.folder().sidecarLogFile())) {
      new NodeLog(cluster.folder().sidecarLogFile())
          .copy(sidecarLogSize, folder.resolve("proxies.log"));
    }
    return starts;
  }

  @Override
  public void close() {
    follower.ifPresent(StatusFollower::close);
    pauseGuard.close();
    leasedFaults.close();
    faults.close();
    admin.close();
  }
}
