package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the nodes of a cluster run; {@link #of} returns it. Only a host knows whether a node runs.
 * All other code sees saved state and HTTP endpoints, and asks a host what it can do instead of
 * what class it has.
 *
 * <p>{@link NodeRunner} starts and stops nodes. Ports and processes that only this machine has are
 * in {@link ThisMachine}.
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

  /** Who provides the nodes when the members change. */
  enum Scaling {
    /** mqctl starts and removes any node, and no one else does. */
    BY_MQCTL,
    /** A StatefulSet, which adds and removes only its last pods. */
    BY_STATEFUL_SET,
    /** The operator starts and stops nodes, and mqctl only tells the leader. */
    BY_OPERATOR
  }

  /** Returns where the nodes of a cluster run. */
  static Host of(ClusterState cluster) {
    if (ThisMachine.runs(cluster)) {
      return cluster.isSandboxed() ? new SandboxHost(cluster) : LocalHost.instance;
    }
    Optional<HelmRelease> release = cluster.release();
    return release.isPresent()
        ? new PodHost(cluster, release.get(), Pods.of(release.get()))
        : new AttachedHost(cluster.name(), cluster.attachment().orElseThrow());
  }

  /**
   * Reads the state of a cluster, if it exists, with all processes that were started for it.
   *
   * @throws ClusterException if the file is damaged
   */
  static Optional<ClusterState> load(ClusterFolder folder) {
    return folder
        .read()
        .map(saved -> ThisMachine.runs(saved) ? ThisMachine.recover(folder, saved) : saved);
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
    Route route = of(cluster).route();
    return cluster.clientSettings().withDialer(route.dialer()).withExtraMillis(route.extraMillis());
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
  boolean mayBeInProduction();

  /** Returns how this machine connects to the nodes. */
  Route route();

  /**
   * Returns what starts and stops the nodes.
   *
   * @throws ClusterException if the host lacks {@link Ability#PROCESSES}
   */
  NodeRunner runner();

  /** Returns who provides the nodes when the members change. */
  Scaling scaling();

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
}
