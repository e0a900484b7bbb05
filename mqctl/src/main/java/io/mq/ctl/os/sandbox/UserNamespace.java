package io.mq.ctl.os.sandbox;

import io.mq.ctl.support.ExternalCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The user namespace of a sandbox. Whatever ids its processes have inside, they have the rights of
 * mqctl's user outside, and their files belong to that user.
 *
 * @param launcher the words before a command that run it in a new namespace, with the same pid
 */
public record UserNamespace(List<String> launcher) {

  /** Some commands visit all files of a node. */
  private static final long COMMAND_MILLIS = 3_600_000;

  /**
   * Root needs no entry in {@code /etc/subuid}, but newuidmap would ask for one. So a process that
   * stays outside writes the maps.
   */
  private static final String MAP_ALL =
      """
      (
        while [ /proc/self/ns/user -ef /proc/$$/ns/user ]; do sleep 0.01; done
        echo 0 0 65536 >/proc/$$/gid_map && echo 0 0 65536 >/proc/$$/uid_map || kill $$
      ) &
      exec unshare --user /bin/sh -c \\
        'until read -r _ </proc/self/uid_map; do sleep 0.01; done; exec "$@"' sh "$@"
      """;

  private static final String MAP_USER =
      "exec unshare --map-user=\"$(id -u \"$0\")\" --map-group=\"$(id -g \"$0\")\" --keep-caps"
          + " \"$@\"";

  /** Returns the namespace in which processes keep the ids of mqctl. */
  public static UserNamespace ofCurrentUser() {
    return new UserNamespace(List.of("unshare", "--map-current-user", "--keep-caps"));
  }

  /**
   * Returns the namespace in which processes run as a user of this machine. With root, they can
   * also switch to other users, if {@link #hasRange}.
   */
  public static UserNamespace of(String user) {
    if (!user.equals("root")) {
      return new UserNamespace(List.of("/bin/sh", "-c", MAP_USER, user));
    }
    if (isRoot()) {
      return new UserNamespace(List.of("/bin/sh", "-c", MAP_ALL, "sh"));
    }
    return new UserNamespace(
        hasRange()
            ? List.of("unshare", "--map-root-user", "--map-auto")
            : List.of("unshare", "--map-root-user"));
  }

  /** Returns true if mqctl runs as root. */
  public static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /** Returns true if mqctl's user may give a namespace a range of ids, as containers need. */
  public static boolean hasRange() {
    return isRoot()
        || failure(List.of("unshare", "--map-root-user", "--map-auto", "true")).isEmpty();
  }

  /** Returns the command line that runs a command in a new namespace. */
  public List<String> command(List<String> command) {
    List<String> words = new ArrayList<>(launcher);
    words.addAll(command);
    return words;
  }

  /** Runs a command of mqctl's own. If it fails, returns its first line, in English. */
  public static Optional<String> failure(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    try {
      ExternalCommand.Result ended = new ExternalCommand(builder).run(COMMAND_MILLIS);
      String silence = ended.exitCode().isEmpty() ? "it timed out" : "it printed nothing";
      return ended.isSuccess()
          ? Optional.empty()
          : Optional.of(ended.output().strip().lines().findFirst().orElse(silence));
    } catch (IOException e) {
      return Optional.of(command.getFirst() + ": not found");
    }
  }
}
