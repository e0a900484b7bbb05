package io.mq.ctl.cluster;

import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;

/**
 * Keeps mqctl from starting a node beside those of a release before the last one, which would
 * refuse it. A command that stops nodes to start them again asks before it stops any.
 */
public final class OlderNodes {

  private OlderNodes() {}

  /** Throws a {@link ClusterException} if a node of such a release runs. */
  public static void requireNone(Cluster cluster) {
    requireNoneBesides(cluster, List.of());
  }

  /** Does the same, but ignores the nodes that are about to be stopped together. */
  public static void requireNoneBesides(Cluster cluster, Collection<NodeId> stopping) {
    ClusterState state = cluster.state();
    // Elsewhere, it is not mqctl that chooses the version of a node.
    if (!state.kind().isMqnode()
        || !Host.of(state).can(Ability.LOCAL_FILES)
        || !Host.isRunning(state)) {
      return;
    }
    for (NodeHealth node : cluster.health().nodes()) {
      if (node.isBeforeLastRelease() && !stopping.contains(node.id())) {
        throw ClusterException.failed(
            ("%s runs mq %s, which is too old to be upgraded node by node; run mqctl cluster down,"
                    + " then mqctl cluster up, which keeps the data.")
                .formatted(node.id(), node.state().orElseThrow().version()));
      }
    }
  }
}
