package io.mq.ctl.cluster;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Function;

/** Makes sure that a temporary cluster is removed, also if its mqctl has no chance to do that. */
public record TemporaryClusters(Clusters clusters) {

  private static final long POLL_MILLIS = 100;

  /**
   * Starts a cluster under a guard, which {@link Cluster#down} dismisses. First removes the
   * clusters that have lost their guards together with their owners, as in a reboot.
   *
   * @param start gets what it must run, under the cluster's lock, before it writes the first file
   */
  Cluster start(ClusterFolder folder, Function<Runnable, Cluster> start) {
    for (ClusterFolder other : clusters.home().entries()) {
      try {
        removeIfAbandoned(other);
      } catch (ClusterException e) {
        // This must not keep the new cluster from starting. mqctl cluster list shows what is left.
      }
    }
    TemporaryFolder temporary = TemporaryFolder.guard(folder.path());
    try {
      return start.apply(temporary::claim);
    } catch (RuntimeException e) {
      if (!folder.exists() && (temporary.isOwned() || folder.isEmpty())) {
        temporary.close(); // Callers remove only a cluster that has a state.
      } else if (!temporary.isOwned()) {
        temporary.release();
      }
      throw e;
    }
  }

  /** Waits until the owner of a {@link TemporaryFolder} has ended, and removes the folder. */
  public void removeAfterOwner(ClusterFolder folder) {
    while (folder.isTemporary() && !removeIfAbandoned(folder)) {
      Threads.sleep(POLL_MILLIS);
    }
    if (Files.exists(folder.path()) && folder.isEmpty()) {
      try (ClusterLock _ = ClusterLock.take(folder)) {
        if (folder.isEmpty()) {
          folder.delete(Progress.NONE); // Its owner ended before it had written anything.
        }
      }
    }
  }

  private boolean removeIfAbandoned(ClusterFolder folder) {
    Optional<TemporaryFolder> adopted = TemporaryFolder.adopt(folder.path());
    if (adopted.isEmpty()) {
      return false;
    }
    try {
      if (folder.exists()) {
        clusters.open(folder).down(true, 0, Progress.NONE);
      } else {
        adopted.get().close();
      }
      return true;
    } finally {
      adopted.get().release();
    }
  }
}
