package io.mq.ctl.cluster.backup;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MqnodeCommands;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.backup.BackupSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A backup that {@code mqnode backup} has made from the data directories of a stopped cluster.
 *
 * @param isComplete whether it certainly has every acknowledged message
 * @param findings what is damaged, missing or uncertain, one sentence each
 */
public record OfflineBackup(BackupSummary summary, boolean isComplete, List<String> findings) {

  private static final int INCOMPLETE = 5;

  /**
   * Writes a file, or replaces it.
   *
   * @throws ClusterException if a node is running, or nothing can be saved
   */
  public static OfflineBackup save(Cluster cluster, Path file) {
    cluster.requireMqnode("back up the queues");
    cluster.host().require(Ability.LOCAL_FILES, "make an offline backup");
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return saveLocked(cluster, file);
    }
  }

  private static OfflineBackup saveLocked(Cluster cluster, Path file) {
    if (Host.isRunning(cluster.state())) {
      throw ClusterException.failed(
          "an offline backup needs all nodes to be stopped; run mqctl cluster down first.");
    }
    MqnodeCommands mqnode = new MqnodeCommands(cluster);
    if (mqnode.dataFolders().isEmpty()) {
      throw ClusterException.failed("no node of cluster " + cluster.folder().name() + " has data.");
    }
    List<String> arguments =
        new ArrayList<>(List.of("backup", "--force", file.toAbsolutePath().toString()));
    arguments.addAll(mqnode.dataFolders());
    MqnodeCommands.Ended ended = mqnode.run(arguments, MqnodeCommands.LONG_MILLIS);
    if (!ended.has(0) && !ended.has(INCOMPLETE)) {
      throw ClusterException.failed(ended.error());
    }
    return new OfflineBackup(Backup.verify(file), ended.has(0), ended.lines());
  }
}
