package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.AttachedMembers;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.PodAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts the nodes of an installed release, and saves their members. For one command. */
final class PodStart {

  private static final long POLL_MILLIS = 200;

  /** A cluster that serves is not held up for longer by a node that does not come. */
  private static final long STRAGGLER_MILLIS = 20_000;

  private final Cluster cluster;
  private final HelmRelease place;
  private final Pods pods;
  private final List<NodeRecord> probes;
  private final PodRestore restore;
  private final Progress progress;

  /** Why each pod did not answer. */
  private final SortedMap<Integer, String> troubles = new TreeMap<>();

  PodStart(Cluster cluster, HelmRelease place, Progress progress) {
    this.cluster = cluster;
    this.place = place;
    this.pods = Pods.of(place);
    this.probes = firstNodes(pods.set().first(), pods.status().size());
    this.restore = new PodRestore(cluster, pods, probes);
    this.progress = progress;
  }

  /** Returns the nodes of a new cluster, which stand in until a node tells the real ones. */
  static List<NodeRecord> firstNodes(PodAddress first, int size) {
    return IntStream.range(0, size)
        .mapToObj(ordinal ->
            new NodeRecord(
                    new NodeId(ordinal + 1),
                    first.sibling(ordinal).host(),
                    Pods.CLIENT_PORT,
                    Pods.INTERNAL_PORT,
                    Optional.empty())
                .withSecure(true))
        .toList();
  }

  /** Returns when a leader has committed. */
  void run(Optional<PodRestore.Source> backup, long timeoutMillis) {
    for (int ordinal = 0; ordinal < probes.size(); ordinal++) {
      if (pods.status().pod(ordinal).filter(pod -> !pod.isDown()).isEmpty()) {
        pods.start(ordinal);
      }
    }
    backup.ifPresent(source -> restore.begin(source, timeoutMillis, progress));
    progress.note("Waiting for the pods to elect a leader.");
    if (!Threads.await(POLL_MILLIS, timeoutMillis, this::discover)) {
      throw ClusterException.unreachable(
          "no leader has committed within %s ms.%s\nThe pods stay; mqctl cluster up waits again."
              .formatted(timeoutMillis, describeTroubles()));
    }
    pods.recordCluster(cluster.state().clusterId());
    PodRestore.finish(cluster);
    var _ =
        Threads.await(
            POLL_MILLIS,
            Math.min(timeoutMillis, STRAGGLER_MILLIS),
            () ->
                cluster.pollHealth().nodes().stream()
                    .noneMatch(node -> node.condition() == Condition.SILENT));
  }

  /** Saves the members as the nodes tell them. Returns true if a leader serves. */
  private boolean discover() {
    AdminClient admin = cluster.admin();
    for (NodeRecord probe : probes) {
      try {
        AdminState said = admin.state(probe);
        troubles.remove(Pods.ordinal(probe));
        boolean leads = said.role().equals("LEADER") && admin.servesReads(probe);
        if (leads || cluster.state().clusterId().isEmpty()) {
          learn(said);
        }
        if (leads) {
          return true;
        }
      } catch (IOException e) {
        troubles.put(Pods.ordinal(probe), e.getMessage());
      }
    }
    if (troubles.size() == probes.size()
        && !pods.status().mayStartCluster()
        && restore.findsAllEmpty()) {
      throw ClusterException.failed(
          ("all volumes of cluster %s are empty, and its pods may not start a new cluster. Restore"
               + " a backup with mqctl cluster up --from FILE --name %s, or see \"A lost volume\""
               + " in docs/operating/kubernetes.md to start without data.")
              .formatted(place.name(), place.name()));
    }
    long failing = pods.status().pods().values().stream().filter(Pod::isFailing).count();
    if (2 * failing >= probes.size()) {
      throw ClusterException.failed(
          "too many pods fail to start.%s\nSee mqctl logs; correct the values with helm upgrade, then run mqctl cluster up again."
              .formatted(describeTroubles()));
    }
    return false;
  }

  private void learn(AdminState said) {
    ClusterState saved = cluster.state();
    if (!saved.clusterId().isEmpty() && !saved.clusterId().equals(said.clusterId())) {
      throw ClusterException.failed(
          ("the pods have started a new, empty cluster, because the volumes of cluster %s were"
                  + " gone; to use the new one, run mqctl cluster detach %s, then mqctl cluster up"
                  + " --kube again.")
              .formatted(saved.clusterId(), place.name()));
    }
    List<NodeRecord> members = AttachedMembers.of(said);
    if (!members.isEmpty()) {
      cluster
          .folder()
          .save(
              ClusterState.attached(
                  saved.name(), said.clusterId(), saved.adminToken(), members, saved.access()));
    }
  }

  private String describeTroubles() {
    return troubles.entrySet().stream()
        .map(pod -> "\n  " + pods.name(pod.getKey()) + ": " + pod.getValue())
        .collect(Collectors.joining());
  }
}
