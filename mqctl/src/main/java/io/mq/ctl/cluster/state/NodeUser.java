package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The user who runs the nodes of a server that refuses to run as root, or that drops root. */
public record NodeUser(UserPrincipal principal) {

  /** The programs that {@link #launcher} runs, and how to get them. */
  public static final Map<String, String> NEEDS = Map.of("setpriv", "install util-linux");

  /** Many servers refuse to run as root. */
  private static final String INSTEAD_OF_ROOT = "nobody";

  /** Every user can enter it, unlike the cluster's folder, and it survives a reboot. */
  private static final Path SHARED_FOLDER = Path.of("/var/tmp");

  /** Unlike su and runuser, setpriv keeps the pid, so that signals reach the node itself. */
  private static final String SCRIPT =
      "HOME=$(pwd -P) USER=$0 LOGNAME=$0 PWD=$(pwd -P)"
          + " exec setpriv --reuid \"$0\" --regid \"$(id -g \"$0\")\" --init-groups \"$@\"";

  /**
   * Returns the user that a cluster file names, if mqctl runs as root and there is no sandbox.
   *
   * @throws ClusterException if there is no such user
   */
  public static Optional<NodeUser> of(OtherProgram program) {
    return program
        .description()
        .find(Fields.USER)
        .filter(_ -> isRoot() && !program.isSandboxed())
        .map(NodeUser::named);
  }

  /**
   * Returns the user that the processes of a sandbox appear to be, unless that is mqctl's own. Only
   * root must have the user that a file names: other users have always run the nodes as themselves.
   *
   * @throws ClusterException if there is no such user
   */
  public static Optional<String> inSandbox(OtherProgram program) {
    Optional<String> named = program.description().find(Fields.USER);
    try {
      named.ifPresent(NodeUser::named);
      return isRoot() ? named.or(() -> Optional.of(INSTEAD_OF_ROOT)) : named;
    } catch (ClusterException e) {
      if (isRoot()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns true if root runs the nodes as another user, whose home is their working folder. */
  public static boolean leavesRoot(OtherProgram program) {
    return isRoot() && !program.description().find(Fields.USER).orElse("root").equals("root");
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static NodeUser named(String name) {
    try {
      return new NodeUser(
          FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name));
    } catch (IOException e) {
      throw ClusterException.failed(
          "the user " + name + " does not exist; create it, or change user in the cluster file.");
    }
  }

  /** Creates an empty data folder at a path that other users than root can reach. */
  static Path createDataFolder(String cluster) throws IOException {
    return Files.createTempDirectory(SHARED_FOLDER, "mqctl-" + cluster + "-");
  }

  /** Returns the words before a command that run it as this user. */
  public List<String> launcher() {
    return List.of("/bin/sh", "-c", SCRIPT, principal.getName());
  }

  /** Gives this user a data folder and the files that mqctl has written there, and no others. */
  public void own(Path data, Collection<String> files) {
    List<String> names = new ArrayList<>(files);
    names.add("config.json");
    try {
      Path root = data.toRealPath();
      for (String name : files) {
        if (Files.isDirectory(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
          try (Stream<Path> below = Files.walk(root.resolve(name))) {
            below.map(Path::toString).forEach(names::add);
          }
        }
      }
      for (String name : names) {
        for (Path file = root.resolve(name).normalize();
            file.startsWith(root);
            file = file.getParent()) {
          // The node may have replaced a folder by a link to somewhere else.
          if (Files.exists(file) && file.toRealPath().equals(file)) {
            Files.getFileAttributeView(
                    file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setOwner(principal);
          }
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot give %s to the user %s: %s."
              .formatted(data, principal.getName(), e.getMessage()));
    }
  }
}
