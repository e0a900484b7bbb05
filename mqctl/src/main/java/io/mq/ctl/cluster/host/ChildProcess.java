package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.Signal;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A process that mqctl has started and that ends with it, such as a node that speaks through pipes.
 * It has no saved state, and so no {@link Host}.
 */
public final class ChildProcess {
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
    List<String> words = new ArrayList<>(DetachedProcess.newSession());
    words.addAll(command);
    return words;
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

  /** Has a guard resume the process if mqctl ends. Must be called before it is paused. */
  public void guardPause(PauseGuard guard, NodeId node) {
    guard.watch(node, process);
  }
}
