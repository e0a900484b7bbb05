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
      withUsers(folder, file)
          .ifPresent(after -> {
            prepare(folder, after);
            folder.save(after);
          });
    }
  }

  /** Refuses what {@link #add} would refuse, and changes nothing. */
  public static void checkAdding(ClusterFolder folder, String file) {
    withUsers(folder, file).ifPresent(after -> check(folder, after));
  }

  /** Returns the state of a cluster with a file of users; empty if it keeps the one that it has. */
  private static Optional<ClusterState> withUsers(ClusterFolder folder, String file) {
    ClusterState before = Host.load(folder).orElseThrow();
    Host.of(before).require(Host.Ability.LOCAL_FILES, "give the nodes users");
    if (before.setup().users().isPresent() && file.equals(ClusterFile.OWN_USERS)) {
      return Optional.empty();
    }
    if (before.setup().users().filter(old -> !old.equals(file)).isPresent()
        && StateHome.isRunning(folder)) {
      throw ClusterException.usage(
          "cluster %1$s runs with another file of users than %2$s; stop it first with mqctl cluster down %1$s."
              .formatted(folder.name(), file));
    }
    return Optional.of(before.with(before.setup().withUsers(file)));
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
    check(folder, state);
    if (lacksOwnFile(folder, state)) {
      OwnUsers.markCurrent(folder.path());
      ClusterFolder.writePrivately(
          folder.usersFile(state).orElseThrow(), UsersFile.write(List.of()));
    }
  }

  private static boolean lacksOwnFile(ClusterFolder folder, ClusterState state) {
    return state.setup().users().equals(Optional.of(ClusterFile.OWN_USERS))
        && folder.usersFile(state).filter(file -> !Files.exists(file)).isPresent();
  }

  /** Refuses what {@link #prepare} would refuse, and changes nothing. */
  static void check(ClusterFolder folder, ClusterState state) {
    Optional<Path> file = folder.usersFile(state);
    if (file.isEmpty()) {
      return;
    }
    if (!state.kind().isMqnode()) {
      throw ClusterException.usage("only mqnode has users, but this cluster runs another program.");
    }
    if (lacksOwnFile(folder, state)) {
      return;
    }
    try {
      var _ = UsersFile.read(file.get());
    } catch (ConfigException e) {
      throw ClusterException.usage(e.getMessage() + ".");
    }
  }
}
