package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MqnodeCommands;
import io.mq.ctl.cluster.NodeProcesses;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restarts all nodes one by one while the cluster keeps serving. */
public record RollingRestart(
    Cluster cluster, long graceMillis, long timeoutMillis, Progress progress) {

  private static final long POLL_MILLIS = 25;

  /** A program that cannot read the files says so at once; verifying all of them may take long. */
  private static final long INSPECT_MILLIS = 15_000;

  /** The running node may delete a file just before it is read. */
  private static final int INSPECT_ATTEMPTS = 3;

  private static final int INSPECT_FAILED = 1;

  /**
   * Restarts all nodes one by one, the leader last, while the cluster keeps serving. Each node must
   * catch up before the next one is restarted.
   *
   * @return the nodes in the order of their restarts
   * @throws ClusterException if a node does not come back; the remaining nodes are not restarted
   */
  public List<NodeId> run() {
    cluster.host().require(Ability.PROCESSES, "restart nodes");
    OlderNodes.requireNone(cluster);
    List<NodeId> order = leaderLast();
    // Of any other program or host, nothing tells what the next start can read.
    if (cluster.state().kind().isMqnode() && cluster.host().can(Ability.LOCAL_FILES)) {
      requireCompatible(order.getFirst());
    }
    for (NodeId node : order) {
      restart(node);
    }
    return order;
  }

  /** Checks that the installed mqnode can replace the first node, while that node still runs. */
  private void requireCompatible(NodeId first) {
    MqnodeCommands mqnode = new MqnodeCommands(cluster);
    Formats supported = mqnode.formats();
    Path data = cluster.folder().dataFolder(first).toAbsolutePath();
    if (Files.exists(data)) {
      requireReadable(mqnode, first, data);
    }
    for (NodeHealth peer : cluster.health().nodes()) {
      Optional<Formats> used =
          peer.state()
              .flatMap(state -> Formats.parse(state.version()))
              .map(Formats::requiredOfPeers);
      if (used.isPresent() && !used.get().overlap(supported)) {
        throw refusal(
            "%s needs format %d, and %s supports only formats %d to %d"
                .formatted(
                    peer.id(),
                    used.get().current(),
                    mqnode.program(),
                    supported.current(),
                    supported.newest()),
            "install the version that the nodes run or a later one, then run mqctl cluster restart"
                + " --rolling");
      }
    }
  }

  /** Damage is no obstacle, because the other nodes repair it. Nor is a slow inspection. */
  private void requireReadable(MqnodeCommands mqnode, NodeId node, Path data) {
    for (int attempt = 1; ; attempt++) {
      MqnodeCommands.Ended inspected =
          mqnode.run(List.of("inspect", data.toString()), INSPECT_MILLIS);
      if (!inspected.has(INSPECT_FAILED)) {
        return;
      }
      if (attempt == INSPECT_ATTEMPTS) {
        throw refusal(
            mqnode.program() + " cannot read the data of " + node + " (" + inspected.error() + ")",
            "install a version that can, then run mqctl cluster restart --rolling");
      }
    }
  }

  private static ClusterException refusal(String reason, String advice) {
    return ClusterException.failed("no node was restarted: " + reason + "; " + advice + ".");
  }

  /** Leadership moves only once this way. */
  private List<NodeId> leaderLast() {
    List<NodeId> order = new ArrayList<>(cluster.state().nodeIds());
    NodeId leader = cluster.leader().id();
    order.remove(leader);
    order.addLast(leader);
    return order;
  }

  private void restart(NodeId node) {
    ClusterHealth before = cluster.health();
    requireOthersUp(before, node);
    NodeId leader = before.leader().orElseGet(cluster::leader).id();
    if (leader.equals(node) && before.nodes().size() > 1) {
      NodeHealth next = cluster.transferLeader(Optional.empty(), timeoutMillis);
      progress.node(next.id(), "is the new leader instead of " + node);
    }
    List<NodeId> alone = List.of(node);
    // The cluster keeps serving, so this stop needs no consent, unlike Cluster.stop.
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      new NodeProcesses(cluster, progress).stop(alone, graceMillis);
    }
    cluster.start(alone, timeoutMillis, progress);
    awaitCaughtUp(node);
  }

  /** The majority could be lost if a second node is down or repairs its disk. */
  private static void requireOthersUp(ClusterHealth health, NodeId node) {
    for (NodeHealth other : health.nodes()) {
      if (other.id().equals(node)) {
        continue;
      }
      String error = "cannot restart " + node + " while " + other.id() + " is ";
      if (other.condition() != Condition.UP) {
        throw ClusterException.failed(error + other.condition().word() + "; start it first.");
      }
      if (other.hasDiverged()) {
        throw ClusterException.failed(error + "diverged; see mqctl explain.");
      }
      if (other.isRepairing()) {
        throw ClusterException.failed(error + "repairing its disk; wait until it is done.");
      }
    }
  }

  /** Waits until the node has applied all entries that were committed when it restarted. */
  private void awaitCaughtUp(NodeId node) {
    Optional<Long> target =
        Threads.poll(
            POLL_MILLIS,
            timeoutMillis,
            () ->
                cluster
                    .pollHealth()
                    .leader()
                    .flatMap(NodeHealth::replication)
                    .map(NodeStatus.State::commitIndex));
    long applied =
        target
            .flatMap(index ->
                Threads.poll(
                    POLL_MILLIS,
                    timeoutMillis,
                    () -> Optional.of(applied(node)).filter(now -> now >= index)))
            .orElseThrow(() ->
                ClusterException.unreachable(
                    "%s did not catch up within %s ms; the remaining nodes were not restarted."
                        .formatted(node, timeoutMillis)));
    progress.node(node, "has caught up at index " + applied);
  }

  /** Returns -1 if it is unknown or the node repairs its disk. */
  private long applied(NodeId node) {
    return cluster
        .pollHealth()
        .node(node)
        .filter(view -> !view.isRepairing())
        .flatMap(NodeHealth::appliedIndex)
        .orElse(-1L);
  }
}
