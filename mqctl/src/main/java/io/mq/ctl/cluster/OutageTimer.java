package io.mq.ctl.cluster;

import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.events.ClusterEvent.ReturnPlanned;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Starts or resumes nodes at a set time, also after mqctl has exited. A stopped node cannot do that
 * itself, so a detached {@code mqctl heal --at TIME} waits. It acts only on the nodes that still
 * have a file with that time, which every later signal or start deletes.
 */
public record OutageTimer(Cluster cluster, long epochMillis) {

  private static final long POLL_MILLIS = 200;

  /**
   * A timer may wait so long for the cluster's lock. One that is later than this has been killed.
   */
  private static final long OVERDUE_MILLIS = 60_000;

  /** What ends an outage. The end of a pause never starts a node that has died meanwhile. */
  public enum Ending {
    RESUME,
    START
  }

  /** Sets the timer of some nodes. If it cannot start them, the first one's log says why. */
  public void set(List<NodeId> nodes, Ending ending) {
    String time = Long.toString(epochMillis);
    ClusterFolder folder = cluster.folder();
    nodes.forEach(node -> ClusterFolder.writePrivately(file(folder, node), ending + " " + time));
    Verb verb = ending == Ending.START ? Verb.START : Verb.RESUME;
    nodes.forEach(node -> cluster.actions().record(new ReturnPlanned(node, verb, epochMillis)));
    List<String> arguments = List.of("-q", "--cluster", folder.name(), "heal", "--at", time);
    try {
      cluster
          .host()
          .runner()
          .detach(arguments, cluster.environment(), folder.logFile(nodes.getFirst()));
    } catch (IOException e) {
      throw ClusterException.failed("the fault will not end by itself: " + e.getMessage() + ".");
    }
  }

  /** Waits for the time, and brings the nodes back. Returns early once none is left to wait for. */
  public void run(long startMillis) {
    ClusterFolder folder = cluster.folder();
    List<NodeId> all = cluster.layout().nodeIds();
    while (all.stream().anyMatch(node -> read(folder, node).endsWith(" " + epochMillis))) {
      long leftMillis = epochMillis - System.currentTimeMillis();
      if (leftMillis <= 0) {
        try (ClusterLock _ = ClusterLock.take(folder)) {
          bringBack(startMillis);
        }
        return;
      }
      Threads.sleep(Math.min(leftMillis, POLL_MILLIS));
    }
  }

  /**
   * Does not wait until the nodes answer. Without a majority they may never do so, and the lock
   * would keep the user and the other timers from bringing that majority back.
   */
  private void bringBack(long sidecarMillis) {
    Actions expiry = new Actions(cluster.folder(), true);
    NodeProcesses processes = new NodeProcesses(cluster, Progress.NONE, expiry);
    List<NodeId> down = due(Ending.START);
    List<NodeId> paused = due(Ending.RESUME);
    Stream.concat(down.stream(), paused.stream()).forEach(node -> cancel(cluster.folder(), node));
    processes.signal(paused, Signal.CONT);
    if (!down.isEmpty()) {
      processes.startWithoutWaiting(
          down.stream().map(cluster.state()::node).toList(), sidecarMillis);
    }
  }

  private List<NodeId> due(Ending ending) {
    return cluster.layout().nodeIds().stream()
        .filter(node -> read(cluster.folder(), node).equals(ending + " " + epochMillis))
        .toList();
  }

  /** Returns true if a timer is going to start or resume a node. */
  public static boolean isSet(ClusterFolder folder, NodeId node) {
    return !read(folder, node).isEmpty();
  }

  /** Returns true if a timer is going to start a node. */
  public static boolean willStart(ClusterFolder folder, NodeId node) {
    return read(folder, node).startsWith(Ending.START + " ");
  }

  /** Returns the time until a timer ends the outage of a node in this way, if there is one. */
  public static OptionalLong remainingMillis(ClusterFolder folder, NodeId node, Ending ending) {
    String text = read(folder, node);
    if (!text.matches(ending + " \\d{1,18}")) {
      return OptionalLong.empty();
    }
    long millis =
        Long.parseLong(text.substring(text.indexOf(' ') + 1)) - System.currentTimeMillis();
    return millis < -OVERDUE_MILLIS ? OptionalLong.empty() : OptionalLong.of(Math.max(0, millis));
  }

  private static String read(ClusterFolder folder, NodeId node) {
    return ClusterFolder.readOrEmpty(file(folder, node));
  }

  /** Cancels the timer of a node, if it has one. Callers hold the cluster's lock. */
  static void cancel(ClusterFolder folder, NodeId node) {
    var _ = file(folder, node).toFile().delete();
  }

  private static Path file(ClusterFolder folder, NodeId node) {
    return folder.nodeFolder(node).resolve("outage-ends");
  }
}
