package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.client.PodClient;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Starts a new cluster from a backup, in pods whose volumes are all empty. It sends the backup to
 * each volume, and then gives pod 0 its name. Nothing has changed before that step, and after it
 * the pods finish by themselves. Callers hold the cluster's lock.
 */
public final class PodRestore {

  private static final long POLL_MILLIS = 200;

  /** A backup that has been verified. */
  public record Source(Path file, BackupSummary summary) {}

  private final Cluster cluster;
  private final Pods pods;
  private final List<NodeRecord> nodes;
  private final PodClient client;
  private String trouble = "";

  /** Creates the restore into the pods of these first nodes. */
  PodRestore(Cluster cluster, Pods pods, List<NodeRecord> nodes) {
    this.cluster = cluster;
    this.pods = pods;
    this.nodes = nodes;
    this.client = cluster.admin().pods(Pods.INTERNAL_PORT);
  }

  /** Returns true if every pod says now that its volume is empty. */
  boolean findsAllEmpty() {
    return emptyVolumes().filter(volumes -> volumes.size() == nodes.size()).isPresent();
  }

  /** Returns the empty volumes up to the first that has a name; nothing if a pod is silent. */
  private Optional<List<String>> emptyVolumes() {
    List<String> volumes = new ArrayList<>();
    for (int ordinal = 0; ordinal < nodes.size(); ordinal++) {
      try {
        cluster.host().route().tunnel().open(nodes.get(ordinal));
        Optional<String> volume = client.emptyVolume(pods.address(ordinal));
        if (volume.isEmpty()) {
          break;
        }
        volumes.add(volume.get());
      } catch (IOException e) {
        trouble = pods.name(ordinal) + ": " + e.getMessage();
        return Optional.empty();
      }
    }
    return Optional.of(volumes);
  }

  /** Returns when pod 0 has its name. The saved state then has the id of the new cluster. */
  void begin(Source source, long timeoutMillis, Progress progress) {
    progress.note("Waiting for the pods.");
    List<String> volumes =
        Threads.poll(POLL_MILLIS, timeoutMillis, this::emptyVolumes)
            .orElseThrow(() ->
                ClusterException.unreachable(
                    "timed out after %s ms waiting for %s\nRun the same command again to continue."
                        .formatted(timeoutMillis, trouble)));
    if (volumes.size() < nodes.size()) {
      if (hasBegun(source)) {
        return;
      }
      throw ClusterException.usage(
          "pod %s has data, but a backup can only start a new cluster; choose another --name."
              .formatted(pods.name(volumes.size())));
    }
    String clusterId = UUID.randomUUID().toString();
    for (int ordinal = 0; ordinal < volumes.size(); ordinal++) {
      progress.note("Sending the backup to " + pods.name(ordinal) + ".");
      try (InputStream backup = Files.newInputStream(source.file())) {
        client.sendBackup(pods.address(ordinal), volumes.get(ordinal), clusterId, backup);
      } catch (IOException e) {
        throw ClusterException.failed(
            "cannot send %s to pod %s: %s; nothing was restored, so run the same command again."
                .formatted(source.file(), pods.name(ordinal), e.getMessage()));
      }
    }
    ClusterState saved = cluster.state();
    cluster
        .folder()
        .save(
            ClusterState.attached(
                saved.name(), clusterId, saved.adminToken(), nodes, saved.access()));
    ClusterFolder.writePrivately(receipt(cluster), source.summary().toString());
    try {
      client.name(pods.address(0), new PodName(volumes.getFirst(), clusterId, "n1", volumes));
    } catch (IOException e) {
      // The pod closes its port when it has a name, perhaps before the response is sent. If it has
      // none, the caller finds that all volumes are still empty.
    }
  }

  /** Returns true if a command with the same backup was interrupted after its last step. */
  private boolean hasBegun(Source source) {
    return ClusterFolder.readOrEmpty(receipt(cluster)).equals(source.summary().toString());
  }

  /** Records that a cluster serves, so that no backup can be restored into it any more. */
  static void finish(Cluster cluster) {
    var _ = receipt(cluster).toFile().delete();
  }

  private static Path receipt(Cluster cluster) {
    return cluster.folder().path().resolve("restoring");
  }
}
