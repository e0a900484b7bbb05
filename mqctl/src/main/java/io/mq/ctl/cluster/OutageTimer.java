package io.mq.ctl.cluster;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.Launcher;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts or resumes nodes at a set time, also after mqctl has exited. A stopped node cannot do that
 * itself, so a detached {@code mqctl heal --at TIME} waits. It acts only on the nodes that still
 * have a file with that time, which every later signal or start deletes.
 */
public record OutageTimer(Cluster cluster, long epochMillis) {

  private static final long POLL_MILLIS = 200;
  private static final String SCRIPT = "\"$0\" -q --cluster \"$1\" heal --at \"$2\" >&2 &";

  /** Sets the timer of some nodes. If it cannot start them, the first one's log says why. */
  public void set(List<NodeId> nodes) {
    String time = Long.toString(epochMillis);
    ClusterFolder folder = cluster.folder();
    nodes.forEach(node -> ClusterFolder.writePrivately(file(folder, node), time));
    List<String> shell =
        List.of("/bin/sh", "-c", SCRIPT, Launcher.of("mqctl").toString(), folder.name(), time);
    ProcessBuilder builder =
        new ProcessBuilder(ChildProcess.inNewSession(shell))
            .redirectError(Redirect.appendTo(folder.logFile(nodes.getFirst()).toFile()));
    builder.environment().putAll(cluster.environment());
    try {
      builder.start().onExit().join(); // Only then is the timer out of the reach of Ctrl-C.
    } catch (IOException e) {
      throw ClusterException.failed("the fault will not end by itself: " + e.getMessage() + ".");
    }
  }

  /** Waits for the time, and brings the nodes back. Returns early once none is left to wait for. */
  public void run(long startMillis) {
    List<NodeId> all = cluster.layout().nodeIds();
    while (all.stream().anyMatch(this::isSet)) {
      long leftMillis = epochMillis - System.currentTimeMillis();
      if (leftMillis <= 0) {
        try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
          List<NodeId> due = all.stream().filter(this::isSet).toList();
          due.forEach(
              node ->
                  cluster
                      .actions()
                      .outcome(node, "its fault has expired, so mqctl brings it back"));
          NodeProcesses processes = new NodeProcesses(cluster, Progress.NONE);
          if (processes.signal(due, Signal.CONT).size() < due.size()) {
            processes.start(due.stream().map(cluster.state()::node).toList(), startMillis);
          }
        }
        return;
      }
      Threads.sleep(Math.min(leftMillis, POLL_MILLIS));
    }
  }

  private boolean isSet(NodeId node) {
    try {
      return Files.readString(file(cluster.folder(), node)).equals(Long.toString(epochMillis));
    } catch (IOException e) {
      return false;
    }
  }

  /** Cancels the timer of a node, if it has one. Callers hold the cluster's lock. */
  static void cancel(ClusterFolder folder, NodeId node) {
    var _ = file(folder, node).toFile().delete();
  }

  private static Path file(ClusterFolder folder, NodeId node) {
    return folder.nodeFolder(node).resolve("outage-ends");
  }
}
