package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Dialer;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where the nodes of a cluster run. Only a host knows whether a node runs, and can start or signal
 * it; all other code sees saved state and HTTP endpoints. {@link #of} returns it.
 *
 * <p>A host that cannot do something, such as one that only knows endpoints, throws a {@code
 * ClusterException} that names the action. Callers hold the cluster's lock for all changes.
 */
public interface Host {

  /** Whether a node runs, regardless of whether it answers. */
  enum RunState {
    RUNNING,
    PAUSED,
    DOWN,
    /** The host cannot tell, so the node must be treated as if it ran. */
    UNKNOWN
  }

  /** What a host may offer besides the HTTP endpoints of the nodes. */
  enum Ability {
    /** Starts, stops and kills nodes, including new ones. */
    PROCESSES,
    /** Pauses and resumes nodes. */
    PAUSE,
    /** Deletes the data of nodes. */
    DELETE_DATA,
    /** Shows the output of nodes. */
    LOGS,
    /** The configuration, data and program of the nodes are files of this machine. */
    LOCAL_FILES
  }

  /** Signals that nodes are sent. */
  enum Signal {
    TERM,
    KILL,
    STOP,
    CONT
  }

  /** Returns this machine, where new clusters run and where processes without a state are found. */
  static Host local() {
    return LocalHost.INSTANCE;
  }

  /** Returns where the nodes of a cluster run. */
  static Host of(ClusterState cluster) {
    if (cluster.attachment().isEmpty()) {
      return local();
    }
    Optional<HelmRelease> release = cluster.attachment().get().release();
    return release.isPresent() ? new PodHost(cluster, release.get()) : new AttachedHost(cluster);
  }

  /**
   * Reads the state of a cluster, if it exists, with all processes that were started for it.
   *
   * @throws ClusterException if the file is damaged
   */
  static Optional<ClusterState> load(ClusterFolder folder) {
    return folder.read().map(saved -> of(saved).recover(folder, saved));
  }

  /** Returns true if any node of a cluster is known to run or to be paused. */
  static boolean isRunning(ClusterState cluster) {
    return of(cluster).states(cluster.nodes()).values().stream()
        .anyMatch(state -> state == RunState.RUNNING || state == RunState.PAUSED);
  }

  /** Returns true unless all nodes of a cluster are known to be down. */
  static boolean mayRun(ClusterState cluster) {
    return !of(cluster).alive(cluster.nodes()).isEmpty();
  }

  /** Returns the settings with which clients on this machine reach a cluster. */
  static ClientSettings clientSettings(ClusterState cluster) {
    Host host = of(cluster);
    return cluster.clientSettings().withDialer(host.dialer()).withExtraMillis(host.extraMillis());
  }

  /** Returns a word for lists of clusters, such as {@code local}. */
  String name();

  /** Returns why the host lacks an ability, and what to do instead; empty if it has it. */
  Optional<String> lacks(Ability ability);

  default boolean can(Ability ability) {
    return lacks(ability).isEmpty();
  }

  /**
   * Rejects an action, such as {@code kill nodes}, unless the host has the ability for it.
   *
   * @throws ClusterException if it lacks it
   */
  default void require(Ability ability, String action) {
    Optional<String> reason = lacks(ability);
    if (reason.isPresent()) {
      throw ClusterException.usage("cannot " + action + ": " + reason.get() + ".");
    }
  }

  /** Returns true unless the cluster is known to be for testing, so that faults need consent. */
  default boolean mayBeInProduction() {
    return false;
  }

  /** Returns how this machine connects to the addresses of the nodes. */
  default Dialer dialer() {
    return Dialer.DIRECT;
  }

  /** Returns how much longer a connection or an answer may take than on this machine. */
  default int extraMillis() {
    return 0;
  }

  /**
   * Opens what a connection to a node's internal port needs, which may take longer than a request.
   *
   * @throws IOException with the reason why the node cannot be reached
   */
  default void connect(NodeRecord node) throws IOException {}

  /** Returns true if others change the members, so that the saved ones must follow the leader's. */
  default boolean followsMembers() {
    return false;
  }

  /** Returns the output of a node, which is empty without {@link Ability#LOGS}. */
  default NodeLog log(ClusterFolder folder, NodeId node) {
    return new NodeLog(folder.logFile(node));
  }

  /** Returns the states of many nodes in one call, which may be a request to another machine. */
  Map<NodeId, RunState> states(Collection<NodeRecord> nodes);

  /** Returns the state of one node. */
  default RunState state(NodeRecord node) {
    return states(List.of(node)).get(node.id());
  }

  /** Returns true if a node runs or is paused. */
  default boolean isAlive(NodeRecord node) {
    return state(node) != RunState.DOWN;
  }

  /** Returns those of the nodes that run or are paused. */
  default List<NodeRecord> alive(List<NodeRecord> nodes) {
    Map<NodeId, RunState> states = states(nodes);
    return nodes.stream().filter(node -> states.get(node.id()) != RunState.DOWN).toList();
  }

  /** Completes a saved state with what was started, but not saved because mqctl was killed. */
  ClusterState recover(ClusterFolder folder, ClusterState saved);

  /**
   * Starts a node that outlives mqctl, without waiting until it answers.
   *
   * @param environment that of mqctl, which may name the program
   * @return its record, which the caller saves
   */
  NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment);

  /** Sends a signal to a node. Returns false if it was down. */
  boolean signal(NodeRecord node, Signal signal);

  /** Waits until a node is down, and ends what it has left running. Returns false on timeout. */
  boolean awaitEnd(NodeRecord node, long timeoutMillis);

  /** Deletes the data of stopped nodes, and nothing else. */
  void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress);

  /** Frees what a cluster holds although all its nodes are stopped, except for its data. */
  default void shutDown() {}

  /** Deletes the data of a cluster that is shut down, and what else the host has of it. */
  default void purge(ClusterFolder folder, ClusterState state, Progress progress) {
    deleteData(folder, state, state.nodeIds(), progress);
  }

  /**
   * Returns the records of nodes that are about to join a running cluster.
   *
   * @param takenPorts those of all clusters on this machine
   */
  List<NodeRecord> place(ClusterState state, List<NodeId> ids, Set<Integer> takenPorts);

  /** Returns false if a node certainly does not listen on one of its ports yet. */
  default boolean mayListen(NodeRecord node, int port) {
    return true;
  }

  /** A port at which a stopped node or proxy could not listen again. */
  record BusyPort(int port, Optional<PortOwners.Owner> owner) {

    /** Returns the error of a node that needs this port. */
    public ClusterException error(NodeId node) {
      return ClusterException.failed(
          "port %s of %s is used by %s; stop that process first, because a node's ports do not change."
              .formatted(
                  port, node, owner.map(PortOwners.Owner::describe).orElse("another program")));
    }
  }

  /** Returns who uses a port; empty if it is free, or if nodes share no ports with others here. */
  default Optional<BusyPort> busyPort(String ip, int port) {
    return Optional.empty();
  }

  /** Has a guard resume a node if mqctl ends. Must be called before the node is paused. */
  default void guardPause(PauseGuard guard, NodeRecord node) {}

  /** Returns the running processes that were started for a cluster but are not in its state. */
  default List<ProcessIdentity> leftovers(ClusterFolder folder) {
    return List.of();
  }

  /** Returns the mqnodes with these pids, whoever started them; all if there are no pids. */
  default List<RunningNode> findNodes(List<Long> pids) {
    return List.of();
  }

  /** Returns true if the proxies between the nodes of another program run. */
  default boolean runsProxies(ProgramState program) {
    return false;
  }

  /** Starts the proxies if the cluster has any and they are down, and waits until they listen. */
  default void startProxies(
      ClusterFolder folder, ClusterState state, Progress progress, long timeoutMillis) {}

  /** Stops the proxies, if any. */
  default void stopProxies(ClusterFolder folder, ClusterState state) {}
}
