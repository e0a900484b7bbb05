package io.mq.ctl.os.process;

import io.mq.ctl.support.ExternalCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A process that mqctl has started and that ends with it, such as a node that speaks through pipes.
 * It has no saved state, and so no host.
 */
public final class ChildProcess {

  /** Bounds the hunt for processes that fork while they are being killed. */
  private static final int MAX_KILL_ROUNDS = 20;

  private static final String PERL = "/usr/bin/perl";

  /** Does what setsid does. macOS lacks that program, but has Perl. */
  public static final List<String> WITH_PERL =
      List.of(
          PERL,
          "-MPOSIX",
          "-e",
          "setsid(); exec {$ARGV[0]} @ARGV or die \"$ARGV[0]: $!\\n\"",
          "--");

  private final LocalProcess process;

  private ChildProcess(LocalProcess process) {
    this.process = process;
  }

  /** Returns a process; empty if it has ended. */
  public static Optional<ChildProcess> of(Process process) {
    // A supervised process has no handle of its own.
    return Optional.of(process)
        .filter(Process::isAlive)
        .flatMap(running -> ProcessHandle.of(running.pid()))
        .flatMap(LocalProcess::of)
        .map(ChildProcess::new);
  }

  /** Returns the command line that runs a command as the leader of a new process group. */
  public static List<String> inNewSession(List<String> command) {
    List<String> words = new ArrayList<>(newSession());
    words.addAll(command);
    return words;
  }

  /** The prefix that runs a command in a session of its own, with the same pid. */
  private static List<String> newSession() {
    for (String setsid : List.of("/usr/bin/setsid", "/bin/setsid")) {
      if (Files.isExecutable(Path.of(setsid))) {
        return List.of(setsid);
      }
    }
    if (Files.isExecutable(Path.of(PERL))) {
      return WITH_PERL;
    }
    return List.of("/bin/sh", "-c", "trap '' HUP; exec \"$0\" \"$@\"");
  }

  /**
   * Kills a process, its descendants, and on Linux all that have inherited a variable from it, even
   * if they have detached. Its output can still be read.
   *
   * @param variable such as {@code ID=1234}, with a value that no other process has
   * @param forksBefore the {@link Newcomers#forks} before its start
   */
  public static void killWithOffspring(Process process, String variable, long forksBefore) {
    killWithOffspring(process, variable, forksBefore, _ -> false);
  }

  /**
   * Does the same, and also kills the younger processes whose folders in {@code /proc} pass a test.
   */
  public static void killWithOffspring(
      Process process, String variable, long forksBefore, Predicate<Path> isOwn) {
    ExternalCommand.killTree(process);
    for (int round = 0; round < MAX_KILL_ROUNDS; round++) {
      List<ProcessHandle> left =
          LocalProcess.where(
                  Newcomers.since(process.pid(), forksBefore),
                  other ->
                      FolderProcesses.read(other, "environ").contains(variable + "\0")
                          || isOwn.test(other))
              .toList();
      if (left.isEmpty()) {
        return;
      }
      left.forEach(ProcessHandle::destroyForcibly);
    }
  }

  public ProcessIdentity identity() {
    return process.identity();
  }

  public boolean isPaused() {
    return process.isPaused();
  }

  /** Sends a signal to the process and its descendants. Returns false if it had ended. */
  public boolean signal(Signal signal) {
    return process.signal(signal);
  }
}
