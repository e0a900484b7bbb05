package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.kube.Kubectl;
import io.mq.ctl.cluster.kube.PodLog;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.kube.ReleaseStatus;
import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Nodes as pods of the Helm chart. A signal goes to the node's process in its pod, and a node that
 * was stopped or killed stays down until it is started, as on this machine.
 */
record PodHost(ClusterState cluster, HelmRelease release, Pods pods) implements Host, NodeRunner {

  private static final long POLL_MILLIS = 100;

  /** A request passes kubectl, the API server and a kubelet, and may have to start the first. */
  private static final int TUNNEL_MILLIS = 2_000;

  @Override
  public String name() {
    return release.place();
  }

  @Override
  public Optional<String> lacks(Ability ability) {
    return switch (ability) {
      case PROCESSES, PAUSE, LOGS -> Optional.empty();
      case DELETE_DATA ->
          !mayBeInProduction()
              ? Optional.empty()
              : Optional.of(
                  ("cluster %s may be in production, because its release is not one that this mqctl"
                          + " has installed for testing; delete its volume claims with kubectl")
                      .formatted(cluster.name()));
      case LOCAL_FILES ->
          Optional.of("the files of cluster " + cluster.name() + " are in its pods");
    };
  }

  /** Asks Kubernetes, because the release may have changed since the state was saved. */
  @Override
  public boolean mayBeInProduction() {
    return !cluster.attachment().orElseThrow().forTesting()
        || !pods.status().isStillForTesting(release);
  }

  @Override
  public Route route() {
    return new Route(pods::route, TUNNEL_MILLIS, this::openTunnel);
  }

  private void openTunnel(NodeRecord node) throws IOException {
    try {
      var _ = pods.status();
    } catch (ClusterException e) {
      throw new IOException(e.getMessage(), e);
    }
    var _ = pods.route(node.ip(), node.internalPort());
  }

  @Override
  public NodeRunner runner() {
    return this;
  }

  @Override
  public Scaling scaling() {
    return Scaling.BY_STATEFUL_SET;
  }

  @Override
  public NodeLog log(ClusterFolder folder, NodeId node) {
    int ordinal = Pods.ordinal(cluster.node(node));
    PodLog copy = new PodLog(new Kubectl(release), pods.name(ordinal), folder.logFile(node));
    return new NodeLog(
        folder.logFile(node),
        () -> {
          try {
            copy.fetch();
          } catch (ClusterException e) {
            // A pod that is being replaced has no output, and the copy has what came before.
            if (pods.refresh().pod(ordinal).filter(Pod::hasStarted).isPresent()) {
              throw e;
            }
          }
        });
  }

  @Override
  public Map<NodeId, RunState> states(Collection<NodeRecord> nodes) {
    try {
      ReleaseStatus status = pods.status();
      return nodes.stream()
          .collect(Collectors.toMap(NodeRecord::id, node -> state(status.pod(Pods.ordinal(node)))));
    } catch (ClusterException e) {
      // Requests to the nodes fail with the reason.
      return nodes.stream().collect(Collectors.toMap(NodeRecord::id, _ -> RunState.UNKNOWN));
    }
  }

  private static RunState state(Optional<Pod> pod) {
    return pod.filter(each -> !each.isDown())
        .map(each -> each.isPaused() ? RunState.PAUSED : RunState.RUNNING)
        .orElse(RunState.DOWN);
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    pods.start(Pods.ordinal(node));
    return node;
  }

  @Override
  public boolean signal(NodeRecord node, Signal signal) {
    return switch (signal) {
      case TERM, KILL -> pods.end(Pods.ordinal(node), signal.name());
      case STOP, CONT -> pods.pause(Pods.ordinal(node), signal == Signal.STOP);
    };
  }

  @Override
  public boolean awaitEnd(NodeRecord node, long timeoutMillis) {
    return Threads.await(POLL_MILLIS, timeoutMillis, () -> pods.hasEnded(Pods.ordinal(node)));
  }

  @Override
  public void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress) {
    for (NodeId node : nodes) {
      var _ = pods.refresh();
      require(Ability.DELETE_DATA, "delete data");
      pods.deleteVolume(Pods.ordinal(state.node(node)), progress);
    }
  }

  @Override
  public void shutDown(
      ClusterFolder folder, ClusterState state, long graceMillis, Progress progress) {
    pods.removeAll();
  }

  @Override
  public void purge(ClusterFolder folder, ClusterState state, Progress progress) {
    require(Ability.DELETE_DATA, "delete data");
    pods.purge(progress);
  }
}
