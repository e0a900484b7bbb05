package io.mq.ctl.os.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The way into a machine, for mqctl and for the sidecar. Two files in the machine's folder name
 * processes whose namespaces can be entered: the running node, and an idle process that is there
 * even if the node is down.
 */
public final class Entrance {

  /** The folder in a machine's folder that holds its own files, and is its root. */
  public static final String ROOT = "root";

  /** A file that exists only inside a sandbox. */
  static final Path MARK = Path.of("/run/mqctl-sandbox");

  static final String NODE = "node.pid";
  static final String IDLE = "idle.pid";

  /** The capabilities of the sidecar would let a program ignore the permissions of files. */
  static final String DROP_CAPABILITIES = "--inh-caps=-all --ambient-caps=-all";

  /**
   * Finds the process each time that it runs, because a command line may be kept across restarts. A
   * pid may have been reused, so it counts only if its root is that of the machine. nsenter forks,
   * and the command is killed if that parent is.
   */
  private static final String SCRIPT =
      """
      for file in %s %s; do
        read -r pid 2>/dev/null <"$0/$file" && [ "/proc/$pid/root" -ef "$0/%s" ] && break
        pid=
      done
      [ -n "$pid" ] || { echo "the sandbox of ${0##*/} is not running" >&2; exit 125; }
      user="--user --preserve-credentials"
      [ /proc/self/ns/user -ef "/proc/$pid/ns/user" ] && user=
      exec nsenter -t "$pid" $user -n -u -i -m "--pid=/proc/$pid/ns/pid_for_children" \\
        setpriv --pdeathsig KILL %s /bin/sh -c \\
        'cd "${0:-/tmp}" 2>/dev/null || cd /tmp && exec "$@"' "$(pwd -P)" "$@"
      """
          .formatted(NODE, IDLE, ROOT, DROP_CAPABILITIES);

  private Entrance() {}

  /** Returns true if this process runs on a machine of a sandbox. */
  public static boolean isInside() {
    return Files.exists(MARK);
  }

  /**
   * Returns the command line that runs a command on a machine, in the current folder if the machine
   * has that, and otherwise in its own {@code /tmp}. Ask {@link #has} first if that matters.
   */
  public static List<String> command(Path machine, List<String> command) {
    List<String> words =
        new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, machine.toAbsolutePath().toString()));
    words.addAll(command);
    return words;
  }

  /**
   * Returns false if a machine that runs lacks a folder of this one, or has another one there.
   *
   * @param isShared whether its changes to the folder reach this machine
   */
  public static boolean has(Path machine, Path folder, boolean isShared) {
    Optional<Path> process = process(machine);
    if (process.isEmpty()) {
      return true;
    }
    try {
      Path real = folder.toRealPath();
      Path inside = Path.of(process.get() + "/root" + real);
      // A machine has folders such as / and /tmp of its own, with those entries that it needs.
      boolean isOwn = real.getNameCount() < 2 || real.equals(Path.of("/var/tmp"));
      return (isShared && !isOwn) ? Files.isSameFile(inside, real) : Files.isDirectory(inside);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the folder in {@code /proc} of a process on a machine; empty if it is not running. */
  public static Optional<Path> process(Path machine) {
    return process(machine, IDLE);
  }

  /** Returns the folder in {@code /proc} of a machine's node; empty if that is down. */
  public static Optional<Path> node(Path machine) {
    return process(machine, NODE);
  }

  private static Optional<Path> process(Path machine, String pidFile) {
    try {
      Path process = Path.of("/proc", Files.readString(machine.resolve(pidFile)).strip());
      return Files.isSameFile(process.resolve("root"), machine.resolve(ROOT))
          ? Optional.of(process)
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
