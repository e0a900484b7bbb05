package io.mq.ctl.cluster;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.ShutDown;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.Timeline;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.Scaling;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Credentials;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** An existing cluster. Not thread-safe. */
public final class Cluster {

  private static final long POLL_MILLIS = 10;

  /** Longer than the default election timeout, so that clients are served between two attempts. */
  private static final long TRANSFER_RETRY_MILLIS = 1_000;

  /** Enough for several split votes. */
  private static final long ELECTION_WAIT_MILLIS = 3_000;

  /** Enough to reach several nodes before the first of them starts its election. */
  private static final long ELECTION_DELAY_MILLIS = 300;

  private final ClusterFolder folder;
  private final Map<NodeId, ProcessIdentity> launched = new ConcurrentHashMap<>();
  private final AtomicInteger launches = new AtomicInteger();
  private final Map<String, String> environment;
  private Consumer<Cluster> confirmation = _ -> {};
  private Runnable beforeElection = () -> {};
  private Runnable afterElection = () -> {};
  private AdminClient admin;
  private Credentials adminCredentials;
  private boolean hasFollowedMembers;

  Cluster(ClusterFolder folder, Map<String, String> environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /**
   * Sets what runs before nodes are stopped, killed or paused, so that no command can forget to ask
   * for consent. It throws to prevent the action.
   */
  public void confirmSignalsWith(Consumer<Cluster> confirmation) {
    this.confirmation = confirmation;
  }

  /** Sets what runs before and after a wait for an election. */
  public void showElectionsWith(Runnable before, Runnable after) {
    beforeElection = before;
    afterElection = after;
  }

  /** Returns the cluster's files. */
  public ClusterFolder folder() {
    return folder;
  }

  /**
   * Returns the saved state.
   *
   * @throws ClusterException if the cluster has been removed
   */
  public ClusterState state() {
    return Host.load(folder).orElseThrow(this::gone);
  }

  /** Does the same for frequent callers that need no pids: it does not look at the processes. */
  public ClusterState layout() {
    return folder.read().orElseThrow(this::gone);
  }

  /** Returns the name by which users know a node, such as that of its service. */
  public String nameOf(NodeId node) {
    return Containers.nameOf(layout(), node);
  }

  private ClusterException gone() {
    return ClusterException.failed("cluster " + folder.name() + " no longer exists.");
  }

  /** Returns where the nodes run. */
  public Host host() {
    return Host.of(state());
  }

  Map<String, String> environment() {
    return environment;
  }

  public StateHome home() {
    return StateHome.from(environment);
  }

  NodeProgram program() {
    return NodeProgram.find(environment, state().program().map(ProgramState::program));
  }

  /** Returns the record of what mqctl does to this cluster. */
  public Actions actions() {
    return new Actions(folder);
  }

  /** Opens the history of this cluster, which the caller closes. */
  public Timeline timeline() {
    return new Timeline(folder, this::state);
  }

  /** Returns the output of a node. */
  public NodeLog log(NodeId node) {
    return host().log(folder, state().node(node).id());
  }

  /** Asks all nodes for their status, and gives those that are slow some seconds to answer. */
  public ClusterHealth health() {
    return health(this::admin);
  }

  /** Asks each node only once and briefly, for callers that poll. */
  public ClusterHealth pollHealth() {
    return health(state -> admin(state).forPolling());
  }

  private ClusterHealth health(Function<ClusterState, AdminClient> client) {
    ClusterState state = state();
    ClusterHealth health = ClusterHealth.of(state, client.apply(state));
    if (Host.of(state).scaling() == Scaling.BY_MQCTL) {
      return health;
    }
    hasFollowedMembers = true;
    ClusterState current = AttachedMembers.follow(state, health);
    if (current.equals(state)) {
      return health;
    }
    // Whoever holds the lock may be changing the members, and saves them then.
    ClusterLock.ifFree(
        folder,
        () -> {
          if (state().equals(state)) {
            folder.save(current);
          }
        });
    return ClusterHealth.of(current, client.apply(current));
  }

  /** Returns the state, after asking for the members once if others may have changed them. */
  public ClusterState currentState() {
    if (!hasFollowedMembers && host().scaling() != Scaling.BY_MQCTL) {
      var _ = health();
    }
    return state();
  }

  /**
   * Returns the leader. Waits briefly if an election may be in progress.
   *
   * @throws ClusterException if no leader is elected in time
   */
  public NodeHealth leader() {
    ClusterHealth health = health();
    return (health.mayElect() ? awaitElection(health) : health).requireLeader();
  }

  /** Waits briefly for a leader, and returns the status of the nodes then, with or without one. */
  public ClusterHealth awaitElection(ClusterHealth before) {
    beforeElection.run();
    ClusterHealth after =
        Threads.poll(
                POLL_MILLIS,
                ELECTION_WAIT_MILLIS,
                () -> Optional.of(pollHealth()).filter(now -> !now.mayElect()))
            // A poll may have missed a node that is only slow.
            .filter(now -> now.answering().containsAll(before.answering()))
            .orElseGet(this::health);
    afterElection.run();
    return after;
  }

  /** Returns true if the node serves linearizable reads. */
  public boolean servesReads(NodeHealth node) {
    return admin().servesReads(node.node());
  }

  /**
   * Transfers leadership and waits for the new leader.
   *
   * @param target the next leader; empty lets the current leader choose
   * @return the new leader
   * @throws ClusterException if there is no leader, it refuses, or the transfer times out
   */
  public NodeHealth transferLeader(Optional<NodeId> target, long timeoutMillis) {
    ClusterState state = state();
    target.ifPresent(state::node);
    NodeHealth before = leader();
    if (target.equals(Optional.of(before.id()))) {
      return before;
    }
    actions().note("transfer-leader" + target.map(node -> " " + node).orElse(""));
    NodeId next;
    try {
      next = admin(state).transfer(before.node(), target);
    } catch (IOException e) {
      actions().record(new Unconfirmed(before.id(), Request.TRANSFER));
      throw ClusterException.failed(
          before.id() + " does not transfer leadership: it " + e.getMessage() + ".");
    }
    NodeHealth leader =
        awaitSuccessor(before, next, timeoutMillis)
            .orElseThrow(() ->
                ClusterException.failed(
                    "%s has not taken over from %s within %s ms."
                        .formatted(next, before.id(), timeoutMillis)));
    if (target.isPresent() && !target.get().equals(leader.id())) {
      throw ClusterException.failed(
          "another election came first: the leader is %s, not %s."
              .formatted(leader.id(), target.get()));
    }
    return leader;
  }

  /** Retries the transfer, because the leader gives up if the target is slow to catch up. */
  private Optional<NodeHealth> awaitSuccessor(NodeHealth leader, NodeId next, long timeoutMillis) {
    for (long leftMillis = timeoutMillis; ; leftMillis -= TRANSFER_RETRY_MILLIS) {
      Optional<NodeHealth> successor =
          Threads.poll(
              POLL_MILLIS,
              Math.min(leftMillis, TRANSFER_RETRY_MILLIS),
              () -> pollHealth().leader().filter(now -> now.term() > leader.term()));
      if (successor.isPresent() || leftMillis <= TRANSFER_RETRY_MILLIS) {
        return successor;
      }
      try {
        admin().transfer(leader.node(), Optional.of(next));
      } catch (IOException e) {
        // It may have stepped down just now, which the next poll shows.
      }
    }
  }

  /** Rejects an action that only mqnode supports, unless the nodes run it. */
  public void requireMqnode(String action) {
    if (state().runsMqnode() && state().isSandboxed()) {
      throw ClusterException.usage(
          "cannot %s: cluster %s runs in a sandbox; start one without sandbox: true for this."
              .formatted(action, folder.name()));
    }
    if (!state().kind().isMqnode()) {
      throw ClusterException.usage(
          "cannot %s: cluster %s runs another program, and only mqnode supports this."
              .formatted(action, folder.name()));
    }
  }

  /**
   * Starts nodes that are down and waits until they answer.
   *
   * @throws ClusterException if a node does not start
   */
  public void start(Collection<NodeId> nodes, long timeoutMillis, Progress progress) {
    host().require(Ability.PROCESSES, "start nodes");
    locked(progress, each -> each.start(records(nodes), timeoutMillis));
  }

  /** Starts all nodes that are down, and waits until there is a leader. */
  public void startAll(long timeoutMillis, Progress progress) {
    host().require(Ability.PROCESSES, "start nodes");
    try (ClusterLock _ = ClusterLock.take(folder)) {
      new NodeProcesses(this, progress).startCluster(state().nodes(), true, timeoutMillis);
    }
  }

  /**
   * Starts nodes that are down, without waiting until they answer.
   *
   * @throws ClusterException if a node does not start
   */
  public void launch(Collection<NodeId> nodes) {
    host().require(Ability.PROCESSES, "start nodes");
    launches.incrementAndGet();
    try {
      locked(Progress.NONE, each -> each.launch(records(nodes)));
      ClusterState state = layout();
      nodes.forEach(node -> state.node(node).process().ifPresent(it -> launched.put(node, it)));
    } finally {
      launches.decrementAndGet();
    }
  }

  /**
   * Returns true if {@link #launch} of this object may have started a node's process. Thread-safe.
   */
  public boolean mayHaveLaunched(NodeRecord node) {
    return launches.get() > 0
        || node.process().equals(Optional.ofNullable(launched.get(node.id())));
  }

  /**
   * Stops nodes with SIGTERM, and with SIGKILL after the grace period.
   *
   * @return the nodes that ran
   */
  public List<NodeId> stop(Collection<NodeId> nodes, long graceMillis, Progress progress) {
    permit(Ability.PROCESSES, "stop nodes");
    return locked(progress, each -> each.stop(nodes, graceMillis));
  }

  /** Stops nodes like {@link #stop}, and runs a step before their grace period begins. */
  public List<NodeId> terminate(Collection<NodeId> nodes, long graceMillis, Runnable afterSignal) {
    permit(Ability.PROCESSES, "stop nodes");
    return locked(Progress.NONE, each -> each.terminate(nodes, graceMillis, afterSignal));
  }

  /** Kills nodes (SIGKILL), waits until they are gone, and returns those that ran. */
  public List<NodeId> kill(Collection<NodeId> nodes) {
    permit(Ability.PROCESSES, "kill nodes");
    return locked(Progress.NONE, each -> each.signal(nodes, Signal.KILL));
  }

  /** Pauses nodes (SIGSTOP) and returns those that ran. */
  public List<NodeId> pause(Collection<NodeId> nodes) {
    permit(Ability.PAUSE, "pause nodes");
    return locked(Progress.NONE, each -> each.pause(nodes, admin()));
  }

  /** Resumes nodes (SIGCONT) and returns those that ran. */
  public List<NodeId> resume(Collection<NodeId> nodes) {
    host().require(Ability.PAUSE, "resume nodes");
    return locked(Progress.NONE, each -> each.signal(nodes, Signal.CONT));
  }

  /**
   * Simulates a power loss: the nodes halt and lose all writes that were not fsynced.
   *
   * @return the nodes that ran
   * @throws ClusterException if a node does not halt, for example because it is paused
   */
  public List<NodeId> losePower(Collection<NodeId> nodes) {
    return locked(Progress.NONE, each -> each.losePower(nodes, admin()));
  }

  /** Kills nodes and deletes their data. They refuse to start then. */
  public void wipe(Collection<NodeId> nodes, Progress progress) {
    host().require(Ability.DELETE_DATA, "wipe nodes");
    kill(nodes);
    try (ClusterLock _ = ClusterLock.take(folder)) {
      actions().record(Verb.WIPE, nodes);
      deleteData(nodes, progress);
    }
  }

  /**
   * Makes nodes start an election, all at the same time.
   *
   * @return the nodes that refused, with the reason
   */
  public Map<NodeId, String> startElections(Collection<NodeId> nodes) {
    ClusterState state = state();
    Map<NodeId, String> failures = new TreeMap<>();
    actions().record(Verb.ELECT, nodes);
    long begin = System.nanoTime();
    for (NodeId id : nodes) {
      long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      long delay = nodes.size() == 1 ? 0 : Math.max(0, ELECTION_DELAY_MILLIS - elapsed);
      try {
        admin(state).startElection(state.node(id), delay);
      } catch (IOException e) {
        actions().record(new Unconfirmed(id, Request.ELECTION));
        failures.put(id, e.getMessage());
      }
    }
    return failures;
  }

  /**
   * Stops all nodes, and ends all faults.
   *
   * @param purge whether to delete the cluster
   * @return the nodes that ran
   */
  public List<NodeId> down(boolean purge, long graceMillis, Progress progress) {
    permit(Ability.PROCESSES, "stop nodes");
    try (ClusterLock _ = ClusterLock.take(folder)) {
      List<NodeId> all = state().nodeIds();
      // The first process of a container often ignores SIGTERM, and a leader may spend seconds on
      // handing over to nodes that stop, too. Their data is about to go, and a sandbox takes along
      // whatever else they would clean up.
      boolean isHurried =
          purge
              && (!state().description().get(Fields.CONTAINERS).isEmpty()
                  || (folder.isTemporary() && state().isSandboxed()));
      List<NodeId> stopped =
          new NodeProcesses(this, progress).stop(all, isHurried ? 0 : graceMillis);
      if (!purge && !stopped.isEmpty() && !state().kind().isMqnode()) {
        try (Timeline timeline = timeline()) {
          timeline.save();
        }
      }
      host().runner().shutDown(folder, state(), graceMillis, progress);
      new FaultFile(folder).delete();
      actions().record(new ShutDown());
      if (purge) {
        if (folder.isTemporary()) {
          FolderProcesses.kill(folder.path());
        }
        host().runner().purge(folder, state(), progress);
        folder.delete(progress);
        TemporaryFolder.forget(folder.path());
      }
      return stopped;
    }
  }

  /**
   * Forgets an attached cluster. Its nodes are not contacted.
   *
   * @throws ClusterException if the cluster runs on this machine
   */
  public void detach() {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      if (state().attachment().isEmpty()) {
        throw ClusterException.usage(
            "cluster %s is not attached: mqctl has started it, and mqctl cluster down stops it."
                .formatted(folder.name()));
      }
      folder.delete(Progress.NONE);
    }
  }

  /** Deletes the data of stopped nodes. Callers hold the cluster's lock. */
  public void deleteData(Collection<NodeId> nodes, Progress progress) {
    host().runner().deleteData(folder, state(), nodes, progress);
  }

  /** Asks for consent only if the host can do the action at all. */
  private void permit(Ability ability, String action) {
    host().require(ability, action);
    confirmation.accept(this);
  }

  private <T> T locked(Progress progress, Function<NodeProcesses, T> action) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      return action.apply(new NodeProcesses(this, progress));
    }
  }

  private List<NodeRecord> records(Collection<NodeId> nodes) {
    return nodes.stream().map(state()::node).toList();
  }

  /** Returns the client of the admin API, which callers must not close. */
  public AdminClient admin() {
    return admin(state());
  }

  /** Shared by all requests of this object; its idle connections close by themselves. */
  private synchronized AdminClient admin(ClusterState state) {
    if (admin == null || !state.credentials().equals(adminCredentials)) {
      adminCredentials = state.credentials();
      admin = new AdminClient(state);
    }
    return admin;
  }
}
