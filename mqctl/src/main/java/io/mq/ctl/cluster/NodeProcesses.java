package io.mq.ctl.cluster;

import static io.mq.shared.config.NodeConfig.SHARED_PORT_ABSENCE_MILLIS;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Starts and stops the nodes of a cluster on its {@link Host}. Callers hold the cluster's lock. */
public final class NodeProcesses {

  private static final long POLL_MILLIS = 25;

  /** The script of a container gets so long to pass the stop signal on. */
  private static final long RELAY_MILLIS = 5_000;

  private static final long RELAY_POLL_MILLIS = 5;
  private static final long KILL_TIMEOUT_MILLIS = 5_000;
  private static final int MAX_PAUSE_ATTEMPTS = 10;
  private static final long FOLLOW_MILLIS = 3_000;
  private static final long LINK_MILLIS = 30_000;

  private final Cluster cluster;
  private final Host host;
  private final Progress progress;
  private final Actions actions;

  /** Where the output of each node that this object has started begins. */
  private final Map<NodeId, Long> logOffsets = new TreeMap<>();

  private final Set<NodeId> givenUp = new TreeSet<>();

  public NodeProcesses(Cluster cluster, Progress progress) {
    this(cluster, progress, cluster.actions());
  }

  NodeProcesses(Cluster cluster, Progress progress, Actions actions) {
    this.cluster = cluster;
    this.host = cluster.host();
    this.progress = progress;
    this.actions = actions;
  }

  /**
   * Starts nodes and waits until they answer, and if wanted until a leader has committed in its
   * term.
   */
  void startCluster(List<NodeRecord> nodes, boolean withLeader, long timeoutMillis) {
    requireStartable(nodes);
    try {
      startInOrder(nodes, withLeader, timeoutMillis);
    } catch (ClusterException e) {
      throw withSurvivors(e);
    }
  }

  private void requireStartable(List<NodeRecord> nodes) {
    List<NodeId> alive = ids(host.alive(nodes));
    host.runner().requireStartable(nodes.stream().filter(it -> !alive.contains(it.id())).toList());
  }

  /** Adds the nodes that a failed start leaves running, unless they end with this process. */
  private ClusterException withSurvivors(ClusterException failure) {
    // A timeout says so itself.
    if (cluster.folder().isTemporary() || failure.kind() == ClusterException.Kind.UNREACHABLE) {
      return failure;
    }
    List<String> names = ids(running(logOffsets.keySet())).stream().map(this::name).toList();
    return names.isEmpty()
        ? failure
        : failure.withMessage(
            "%s\nThese nodes have started and keep running: %s; mqctl cluster down stops them."
                .formatted(failure.getMessage(), String.join(", ", names)));
  }

  private void startInOrder(List<NodeRecord> nodes, boolean withLeader, long timeoutMillis) {
    requireFitPeers(nodes);
    new SidecarProcess(cluster.folder(), cluster.state()).start(progress, timeoutMillis);
    List<NodeRecord> running = new ArrayList<>();
    ClusterState state = cluster.state();
    boolean hasContainers = !state.description().get(Fields.CONTAINERS).isEmpty();
    for (List<NodeRecord> next :
        state.description().get(Fields.ONE_BY_ONE) || hasContainers
            ? Containers.inStartOrder(state, nodes).stream().map(List::of).toList()
            : List.of(nodes)) {
      await(
          hasContainers ? Containers.awaitedBy(cluster.state(), next.getFirst()) : running,
          false,
          timeoutMillis);
      running.addAll(launch(next));
    }
    if (logOffsets.isEmpty() && running.size() == nodes.size()) {
      progress.note("All nodes are already running.");
    }
    if (running.size() <= nodes.size() / 2) {
      throw ClusterException.failed(
          "most nodes are paused, so no leader can be elected; run mqctl resume all.");
    }
    FileCommands.setUp(cluster, progress, timeoutMillis);
    await(running, withLeader, timeoutMillis);
    if (withLeader) {
      awaitFollowers();
    } else {
      awaitLinks(Math.min(timeoutMillis, LINK_MILLIS));
    }
  }

  /** A request for votes that is sent sooner would be lost. A fault may keep a link down. */
  private void awaitLinks(long millis) {
    var _ =
        Threads.await(
            POLL_MILLIS,
            millis,
            () ->
                cluster
                    .pollHealth()
                    .states()
                    .allMatch(state ->
                        state.links().stream().filter(AdminState.Link::outgoing).count()
                            >= state.members().size() - 1));
  }

  /**
   * A majority can commit before the last node has heard from the leader, and the status that the
   * user sees next would show that node as a candidate. A fault may keep it one, which is no error.
   */
  private void awaitFollowers() {
    var _ =
        Threads.await(
            POLL_MILLIS,
            FOLLOW_MILLIS,
            () -> cluster.pollHealth().nodes().stream().noneMatch(this::seeksLeader));
  }

  private boolean seeksLeader(NodeHealth node) {
    return logOffsets.containsKey(node.id())
        && node.state().filter(state -> state.leader() == null).isPresent();
  }

  /** Starts nodes, waits until they answer, and returns those that run now. */
  public List<NodeRecord> start(List<NodeRecord> nodes, long timeoutMillis) {
    requireStartable(nodes);
    List<NodeRecord> running = startWithoutWaiting(nodes, timeoutMillis);
    await(running, false, timeoutMillis);
    return running;
  }

  /** Like {@link #launch}, but first starts the sidecar if need be. */
  List<NodeRecord> startWithoutWaiting(List<NodeRecord> nodes, long sidecarMillis) {
    requireFitPeers(nodes);
    new SidecarProcess(cluster.folder(), cluster.state()).start(progress, sidecarMillis);
    return launch(nodes);
  }

  private void requireFitPeers(List<NodeRecord> nodes) {
    if (host.alive(nodes).size() < nodes.size()) {
      OlderNodes.requireNone(cluster);
    }
  }

  /**
   * Starts the nodes that are down, without waiting until they answer. Saves each pid before the
   * next node is started.
   *
   * @return the nodes that run now and are not paused
   */
  List<NodeRecord> launch(List<NodeRecord> nodes) {
    OldData.convertFor(cluster, nodes, progress);
    ClusterState state = cluster.state();
    requireOwnSharedPort(state);
    // An mqnode reads its faults from the record. A sidecar lacks them if it has just started.
    MissedFaults.deliver(
        cluster,
        state.nodes().stream().filter(it -> !it.servesAdminApi()).map(NodeRecord::id).toList());
    Map<NodeId, RunState> states = host.states(nodes);
    List<NodeRecord> running = new ArrayList<>();
    for (NodeRecord node : nodes) {
      if (states.get(node.id()) != RunState.DOWN) {
        if (states.get(node.id()) == RunState.PAUSED) {
          progress.node(
              node.id(), "is paused and stays so; mqctl resume " + name(node.id()) + " resumes it");
        } else {
          running.add(node);
        }
        continue;
      }
      OutageTimer.cancel(cluster.folder(), node.id());
      logOffsets.put(node.id(), cluster.log(node.id()).size());
      actions.starts(state, node.id());
      NodeRecord started;
      try {
        started =
            host.runner()
                .start(cluster.folder(), state, state.node(node.id()), cluster.environment());
      } catch (ClusterException e) {
        actions.record(new StartFailed(node.id()));
        throw e;
      }
      state = state.with(started);
      cluster.folder().save(state);
      running.add(started);
      progress.node(
          node.id(),
          "starting" + started.process().map(process -> ", pid " + process.pid()).orElse(""));
    }
    return running;
  }

  /**
   * The system would let the nodes of two clusters share a port, and split the clients among them.
   */
  static void requireOwnSharedPort(ClusterState state) {
    if (state.setup().hasFixedPort()
        && !Host.isRunning(state)
        && state.nodes().stream()
            .anyMatch(node -> ThisMachine.mayListen(state, node, state.sharedPort()))) {
      throw ClusterException.failed(
          "shared_port "
              + state.sharedPort()
              + " is in use by another cluster or program; stop that, or choose another port.");
    }
  }

  private void await(List<NodeRecord> nodes, boolean withLeader, long timeoutMillis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    ClusterState state = cluster.state();
    TreeSet<NodeId> ready = new TreeSet<>();
    try (AdminClient admin = new AdminClient(state).forPolling()) {
      while (true) {
        boolean isLate = System.nanoTime() - end >= 0;
        for (NodeRecord node : nodes) {
          if (!ready.contains(node.id()) && givesUp(state, node, isLate)) {
            ready.add(node.id());
          } else if (!ready.contains(node.id()) && answers(state, admin, node)) {
            ready.add(node.id());
            recordData(node.id());
            if (logOffsets.containsKey(node.id())) {
              progress.node(node.id(), "is ready");
            }
          }
        }
        if (ready.size() == nodes.size() && (!withLeader || hasCommitted(state, admin))) {
          return;
        }
        if (isLate) {
          throw timedOut(nodes, ready, timeoutMillis);
        }
        long waitedMillis = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        Threads.sleep(Threads.backoffMillis(POLL_MILLIS, waitedMillis));
      }
    }
  }

  /** As with Compose, a service that nothing requires may fail, or may never become healthy. */
  private boolean givesUp(ClusterState state, NodeRecord node, boolean isLate) {
    boolean hasFailed =
        Containers.isOptional(state, node.id())
            && (isLate
                || !host.isAlive(node)
                || Containers.wasGivenUp(cluster.folder(), state, node.id()));
    if (hasFailed && givenUp.add(node.id())) {
      progress.note(
          "warning: the optional service %s has failed.%s"
              .formatted(name(node.id()), ClusterException.quote(output(node.id()))));
    }
    return givenUp.contains(node.id());
  }

  /** From now on the node refuses to start without its data. */
  private void recordData(NodeId id) {
    ClusterState state = cluster.state();
    if (!state.node(id).hasData()) {
      cluster.folder().save(state.with(state.node(id).withData()));
    }
  }

  private boolean answers(ClusterState state, AdminClient admin, NodeRecord node) {
    if (!host.isAlive(node)) {
      if (logOffsets.containsKey(node.id())) {
        actions.record(new StartFailed(node.id()));
      }
      throw ClusterException.failed(name(node.id()) + " exited during startup.")
          .quoting(output(node.id()));
    }
    if (node.servesAdminApi() && !ThisMachine.mayListen(state, node, node.internalPort())) {
      return false; // Cheaper than a failing request while nodes need the CPU to start.
    }
    return admin.answers(node);
  }

  /** A leader answers reads only after it has committed an entry of its own term. */
  private static boolean hasCommitted(ClusterState state, AdminClient admin) {
    return ClusterHealth.of(state, admin)
        .leader()
        .filter(leader -> admin.servesReads(leader.node()))
        .isPresent();
  }

  private ClusterException timedOut(List<NodeRecord> nodes, Set<NodeId> ready, long timeoutMillis) {
    List<ClusterException> late =
        nodes.stream()
            .map(NodeRecord::id)
            .filter(id -> !ready.contains(id))
            .map(id ->
                ClusterException.unreachable(
                        name(id) + " did not answer within " + timeoutMillis + " ms.")
                    .quoting(output(id)))
            .toList();
    if (!late.isEmpty()) {
      String hint = "\nIn a sandbox, a server must listen on {ip} or 0.0.0.0, not on localhost.";
      boolean assumesApi =
          cluster.state().kind() instanceof NodeKind.Rrmq(var program) && !program.isMqnode();
      String assumption =
          "\nThe cluster file has neither client nor ready, so mqctl has asked for GET /status of"
              + " the RRMQ API. For a server with another protocol, add one of these fields.";
      return late.getFirst()
          .withMessage(
              String.join("\n", late.stream().map(ClusterException::getMessage).toList())
                  + (assumesApi ? assumption : "")
                  + faultOfClients(nodes, ready).orElse(cluster.state().isSandboxed() ? hint : "")
                  + "\nUnless the cluster is temporary, its nodes keep running; see mqctl status.");
    }
    boolean isMqnode = cluster.state().kind().isMqnode();
    return ClusterException.unreachable(
        "the nodes answer, but %s within %s ms."
            .formatted(
                isMqnode ? "no leader has committed" : "none reported the role leader",
                timeoutMillis));
  }

  /** mqctl asks as a client does whether a node is ready, so a fault may be what it has met. */
  private Optional<String> faultOfClients(List<NodeRecord> nodes, Set<NodeId> ready) {
    return new FaultFile(cluster.folder())
        .read().stream()
            .filter(fault -> ids(nodes).contains(fault.node()) && !ready.contains(fault.node()))
            .filter(
                fault -> fault.outlivesProcess() && fault.spec().peers().contains(NodeId.CLIENT))
            .findFirst()
            .map(fault ->
                "\nA fault affects the clients of %s, and also this check; mqctl heal clears it."
                    .formatted(name(fault.node())));
  }

  /** The node's own error message. */
  private List<String> output(NodeId node) {
    return cluster.log(node).lastLines(logOffsets.getOrDefault(node, 0L));
  }

  private String name(NodeId node) {
    return cluster.nameOf(node);
  }

  /**
   * Stops nodes with SIGTERM, and with SIGKILL after the grace period. Unless that is 0, a
   * container gets the one of its compose file.
   *
   * @return the nodes that ran
   */
  public List<NodeId> stop(Collection<NodeId> nodes, long graceMillis) {
    return awaitStop(nodes, askToStop(nodes), graceMillis);
  }

  /** Stops nodes like {@link #stop}, and runs a step once their programs have the signal. */
  List<NodeId> terminate(Collection<NodeId> nodes, long graceMillis, Runnable afterSignal) {
    List<NodeRecord> running = askToStop(nodes);
    ClusterState state = cluster.state();
    for (NodeRecord node : running) {
      var _ =
          Threads.await(
              RELAY_POLL_MILLIS,
              RELAY_MILLIS,
              () ->
                  !Containers.lacksSignal(cluster.folder(), state, node.id())
                      || !host.isAlive(node));
    }
    afterSignal.run();
    return awaitStop(nodes, running, graceMillis);
  }

  private List<NodeRecord> askToStop(Collection<NodeId> nodes) {
    List<NodeRecord> running = doomed(nodes);
    actions.record(Verb.STOP, ids(running));
    for (NodeRecord node : running) {
      if (followsRecord(node) && host.state(node) == RunState.PAUSED) {
        // It talks to its peers while it stops, so it first needs the faults that it has missed.
        var _ = resume(node);
      }
      host.runner().signal(node, Signal.TERM);
      if (host.state(node) == RunState.PAUSED) {
        host.runner().signal(node, Signal.CONT); // Only then does it receive SIGTERM.
      }
    }
    return running;
  }

  private List<NodeId> awaitStop(
      Collection<NodeId> nodes, List<NodeRecord> running, long graceMillis) {
    long beganNanos = System.nanoTime();
    ToLongFunction<NodeRecord> grace =
        node ->
            graceMillis == 0
                ? 0
                : Containers.stopMillis(cluster.state(), node.id()).orElse(graceMillis);
    for (NodeRecord node : running.stream().sorted(Comparator.comparingLong(grace)).toList()) {
      long end = beganNanos + TimeUnit.MILLISECONDS.toNanos(grace.applyAsLong(node));
      if (host.runner().awaitEnd(node, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()))) {
        progress.node(node.id(), "stopped");
      } else {
        actions.record(Verb.KILL, List.of(node.id()));
        host.runner().signal(node, Signal.KILL);
        awaitKilled(node);
        progress.note(name(node.id()) + " did not stop in time and was killed.");
      }
    }
    ClusterState state = cluster.state();
    for (NodeId id : nodes) {
      state = state.with(id, Optional.empty());
    }
    cluster.folder().save(state);
    return ids(running);
  }

  /**
   * Sends SIGKILL or SIGCONT to nodes.
   *
   * @return the nodes that ran
   */
  List<NodeId> signal(Collection<NodeId> nodes, Signal signal) {
    List<NodeRecord> running = signal == Signal.KILL ? doomed(nodes) : running(nodes);
    if (signal == Signal.KILL) {
      actions.record(Verb.KILL, ids(running));
    } else {
      actions.record(
          Verb.RESUME,
          ids(running.stream().filter(it -> host.state(it) != RunState.RUNNING).toList()));
    }
    List<NodeRecord> reached =
        running.stream()
            .filter(
                node -> signal == Signal.KILL ? host.runner().signal(node, signal) : resume(node))
            .toList();
    if (signal == Signal.KILL) {
      reached.forEach(this::awaitKilled);
    }
    reached.forEach(node -> OutageTimer.cancel(cluster.folder(), node.id()));
    return ids(reached);
  }

  /** Each node gets its faults before the next one wakes up, so that two cannot slip through. */
  private boolean resume(NodeRecord node) {
    boolean wasPaused = host.state(node) == RunState.PAUSED;
    if (!host.runner().signal(node, Signal.CONT)) {
      return false;
    }
    if (wasPaused && followsRecord(node)) {
      MissedFaults.deliver(cluster, List.of(node.id()));
    }
    return true;
  }

  /** Returns true for an mqnode of this machine, whose faults can change while it is paused. */
  private boolean followsRecord(NodeRecord node) {
    return node.servesAdminApi() && host.can(Ability.LOCAL_FILES);
  }

  /**
   * Pauses nodes. The system would still give them some of the connections at the shared port.
   *
   * @return the nodes that ran
   */
  List<NodeId> pause(Collection<NodeId> nodes, AdminClient admin) {
    List<NodeRecord> running = running(nodes);
    actions.record(Verb.PAUSE, ids(running));
    return ids(running.stream().filter(node -> pause(node, admin)).toList());
  }

  /**
   * A node stays away from the shared port only for a moment. If a busy machine has delayed the
   * signal beyond that, the node may be listening again, so it is resumed and asked once more.
   */
  private boolean pause(NodeRecord node, AdminClient admin) {
    OutageTimer.cancel(cluster.folder(), node.id());
    boolean mayShare = cluster.state().sharedPort() != 0 && host.state(node) != RunState.PAUSED;
    for (int attempt = 1; ; attempt++) {
      long askedNanos = System.nanoTime();
      boolean hasLeft = mayShare && leavesSharedPort(node, admin);
      if (!host.runner().signal(node, Signal.STOP)) {
        return false;
      }
      boolean isInTime = (System.nanoTime() - askedNanos) / 1_000_000 < SHARED_PORT_ABSENCE_MILLIS;
      if (!hasLeft || isInTime || attempt == MAX_PAUSE_ATTEMPTS) {
        return true;
      }
      host.runner().signal(node, Signal.CONT);
    }
  }

  private static boolean leavesSharedPort(NodeRecord node, AdminClient admin) {
    try {
      admin.preparePause(node);
      return true;
    } catch (IOException e) {
      return false; // It hangs already.
    }
  }

  private void awaitKilled(NodeRecord node) {
    if (!host.runner().awaitEnd(node, KILL_TIMEOUT_MILLIS)) {
      throw ClusterException.failed(name(node.id()) + " is still alive after SIGKILL.");
    }
  }

  /** Has nodes lose their power, and returns those that ran. */
  List<NodeId> losePower(Collection<NodeId> nodes, AdminClient admin) {
    List<NodeRecord> running = doomed(nodes);
    actions.record(Verb.POWER_LOSS, ids(running));
    boolean seesProcesses = host.can(Ability.PROCESSES);
    for (NodeRecord node : running) {
      try {
        if (!seesProcesses) {
          var _ = admin.state(node); // Its silence afterwards is the only sign of success.
        }
        admin.losePower(node);
      } catch (IOException e) {
        actions.record(new Unconfirmed(node.id(), Request.POWER_LOSS));
        throw ClusterException.failed(
            "cannot simulate a power loss of " + name(node.id()) + ": it " + e.getMessage() + ".");
      }
    }
    for (NodeRecord node : running) {
      if (seesProcesses && !host.runner().awaitEnd(node, KILL_TIMEOUT_MILLIS)) {
        throw ClusterException.failed(
            name(node.id()) + " still runs after a simulated power loss; is it paused?");
      }
    }
    return ids(running);
  }

  /** Returns the nodes that run, whose next end is then no longer their own. */
  private List<NodeRecord> doomed(Collection<NodeId> nodes) {
    // Also of those that are down: nothing may come back after cluster down or a wipe.
    nodes.forEach(node -> OutageTimer.cancel(cluster.folder(), node));
    List<NodeRecord> running = running(nodes);
    running.forEach(node -> new ExitFile(cluster.folder(), node.id()).delete());
    return running;
  }

  private List<NodeRecord> running(Collection<NodeId> nodes) {
    ClusterState state = cluster.state();
    return host.alive(nodes.stream().map(state::node).toList());
  }

  private static List<NodeId> ids(List<NodeRecord> nodes) {
    return nodes.stream().map(NodeRecord::id).toList();
  }
}
