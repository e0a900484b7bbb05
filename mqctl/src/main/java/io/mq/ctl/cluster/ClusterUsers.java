package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.OwnUsers;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.config.UsersFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Gives the nodes of a local cluster a file of users. */
public final class ClusterUsers {

  private ClusterUsers() {}

  /**
   * Makes the nodes of an existing cluster use a file from their next start on.
   *
   * @param file see {@link Fields#USERS}; a cluster that has users keeps its file unless this names
   *     another
   */
  public static void add(ClusterFolder folder, String file) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      ClusterState before = Host.load(folder).orElseThrow();
      Host.of(before).require(Host.Ability.LOCAL_FILES, "give the nodes users");
      if (before.setup().users().isEmpty() || !file.equals(ClusterFile.OWN_USERS)) {
        if (before.setup().users().filter(old -> !old.equals(file)).isPresent()
            && StateHome.isRunning(folder)) {
          throw ClusterException.usage(
              "cluster %1$s runs with another file of users than %2$s; stop it first with mqctl cluster down %1$s."
                  .formatted(folder.name(), file));
        }
        ClusterState after = before.with(before.setup().withUsers(file));
        prepare(folder, after);
        folder.save(after);
      }
    }
  }

  /** Makes an existing cluster remember that it may be open, as a new one does by itself. */
  public static void allowOpen(ClusterFolder folder) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      ClusterState state = Host.load(folder).orElseThrow();
      if (state.kind().isMqnode() && state.access().attachment().isEmpty()) {
        folder.save(state.with(state.setup().withVariable(OpenAccess.VARIABLE, "true")));
      }
    }
  }

  /**
   * Creates the cluster's own file, or checks another one, before a node fails to start with it.
   */
  static void prepare(ClusterFolder folder, ClusterState state) {
    Optional<Path> file = folder.usersFile(state);
    if (file.isEmpty()) {
      return;
    }
    if (!state.kind().isMqnode()) {
      throw ClusterException.usage("only mqnode has users, but this cluster runs another program.");
    }
    if (state.setup().users().orElseThrow().equals(ClusterFile.OWN_USERS)
        && !Files.exists(file.get())) {
      OwnUsers.markCurrent(folder.path());
      ClusterFolder.writePrivately(file.get(), UsersFile.write(List.of()));
    }
    try {
      var _ = UsersFile.read(file.get());
    } catch (ConfigException e) {
      throw ClusterException.usage(e.getMessage() + ".");
    }
  }
}
