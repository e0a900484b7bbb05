package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.kube.ClusterSecret;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import java.io.IOException;

/**
 * Replaces the cluster secret and the admin token of a cluster on Kubernetes, in two rollouts: the
 * first adds the next values, and the second drops the old ones.
 *
 * <p>Invariant: all pods share a secret, and all accept the saved token. The old values are dropped
 * only after every node has answered to the next token, so the command can be repeated after an
 * interruption at any step.
 */
public final class PodRotation {

  private static final long POLL_MILLIS = 500;

  private final Cluster cluster;
  private final HelmRelease release;
  private final Pods pods;
  private final long timeoutMillis;
  private String obstacle = "";

  private PodRotation(Cluster cluster, HelmRelease release, long timeoutMillis) {
    this.cluster = cluster;
    this.release = release;
    this.pods = Pods.of(release);
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Returns when no pod has the old values any more.
   *
   * @param timeoutMillis for each rollout
   */
  public static void run(Cluster cluster, long timeoutMillis, Progress progress) {
    HelmRelease release =
        cluster
            .state()
            .release()
            .orElseThrow(() ->
                ClusterException.usage(
                    "cluster %s is not on Kubernetes; docs/operating/security.md says how to rotate its secrets."
                        .formatted(cluster.folder().name())));
    var _ = cluster.currentState();
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      new PodRotation(cluster, release, timeoutMillis).rotate(progress);
    }
  }

  private void rotate(Progress progress) {
    if (!pods.set().takesNextSecrets()) {
      throw ClusterException.usage(
          "release %s has an earlier chart, which cannot rotate secrets; run helm upgrade first."
              .formatted(release.name()));
    }
    progress.note("Waiting until all pods are ready.");
    awaitPods(cluster.state());
    pods.alignRevisions();
    ClusterSecret secret = new ClusterSecret(release, pods.set().tokenSecret());
    ClusterState old = cluster.state();
    ClusterState next =
        ClusterState.attached(
            old.name(), old.clusterId(), secret.addNext(), old.nodes(), old.access());
    progress.note("Replacing the pods, so that they accept the old and the new secrets.");
    pods.restart();
    awaitPods(next);
    cluster.folder().save(next);
    secret.dropOld();
    progress.note("Replacing the pods again, so that they accept only the new secrets.");
    pods.restart();
    awaitPods(next);
  }

  /** Waits until the rollout is complete, and all nodes accept the token of this state. */
  private void awaitPods(ClusterState state) {
    try (AdminClient admin = new AdminClient(state)) {
      if (!Threads.await(POLL_MILLIS, timeoutMillis, () -> allAnswer(admin, state))) {
        throw ClusterException.unknown(
            "timed out after %s ms, because %s; run the same command again to continue."
                .formatted(timeoutMillis, obstacle));
      }
    }
  }

  private boolean allAnswer(AdminClient admin, ClusterState state) {
    if (!pods.set().isRolledOut()) {
      obstacle = "not all pods are up to date and ready";
      return false;
    }
    for (NodeRecord node : state.nodes()) {
      try {
        var _ = admin.state(node);
      } catch (IOException e) {
        obstacle = "the request to " + node.id() + " failed (" + e.getMessage() + ")";
        return false;
      }
    }
    return true;
  }
}
