package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Finds the {@code peers_dial} of a program with the RRMQ API, by starting it with one value after
 * another. Proxies on both ports would need no experiment, but would break programs that use the
 * other port as the name of a node. Thread-safe.
 */
public final class PeerPortFinder {

  private static final long POLL_MILLIS = 50;

  /** An election has caused traffic already. This is for the first heartbeat of a fixed leader. */
  private static final long TRAFFIC_MILLIS = 1_000;

  private static final int MAX_PROGRAMS = 1_000;

  private final Clusters clusters;

  /**
   * The values that have fitted, by command. They are tried first, since a search starts many
   * clusters.
   */
  private final Map<List<String>, PeerPort> found = new ConcurrentHashMap<>();

  PeerPortFinder(Clusters clusters) {
    this.clusters = clusters;
  }

  /** Returns true if a file lacks the field, and its nodes need proxies. */
  public static boolean isNeeded(ClusterFile file) {
    return file.nodes().size() > 1
        && !file.description().isGiven(Fields.PEERS_DIAL)
        && file.program().filter(it -> !it.isSandboxed() && !it.isSystem()).isPresent();
  }

  /** Returns true if the nodes of a cluster that has just started talk through the proxies. */
  public static boolean fits(Cluster cluster) {
    return Threads.await(
        POLL_MILLIS, TRAFFIC_MILLIS, () -> SupervisorClient.carriesPeers(cluster.state()));
  }

  /** Starts a new temporary cluster with the value that fits, or else with the default. */
  Cluster start(String name, ClusterFile file, long timeoutMillis, Progress progress) {
    List<String> command = file.program().orElseThrow().command();
    List<PeerPort> ports = List.of(PeerPort.INTERNAL_PORT, PeerPort.PORT);
    Function<PeerPort, Cluster> up =
        port ->
            clusters.up(
                name,
                Optional.of(file.with(Fields.PEERS_DIAL, port)),
                Optional.empty(),
                timeoutMillis,
                progress);
    Optional<ClusterException> failureOfDefault = Optional.empty();
    for (PeerPort port : found.get(command) == PeerPort.PORT ? ports.reversed() : ports) {
      remove(name);
      try {
        Cluster cluster = up.apply(port);
        if (fits(cluster)) {
          if (found.size() < MAX_PROGRAMS) {
            found.put(command, port);
          }
          return cluster;
        }
      } catch (ClusterException e) {
        boolean isDefault = port == PeerPort.INTERNAL_PORT;
        // Another value helps only nodes that run, but do not find each other.
        if (Thread.currentThread().isInterrupted()
            || (isDefault && e.kind() != ClusterException.Kind.UNREACHABLE)) {
          throw e;
        }
        failureOfDefault = isDefault ? Optional.of(e) : failureOfDefault;
      }
    }
    if (failureOfDefault.isPresent()) {
      throw failureOfDefault.get();
    }
    remove(name);
    return up.apply(PeerPort.INTERNAL_PORT);
  }

  /**
   * Adds the field for a cluster that stays. The experiment has a temporary one, since it deletes
   * data.
   */
  ClusterFile completed(ClusterFile file, long timeoutMillis, Progress progress) {
    String name = clusters.unusedName("peers-" + ProcessHandle.current().pid());
    progress.note("The file has no peers_dial; trying the program in a temporary cluster.");
    try {
      PeerPort port =
          start(name, file.temporary(), timeoutMillis, Progress.NONE)
              .state()
              .description()
              .get(Fields.PEERS_DIAL);
      progress.note("Using peers_dial: " + port.word() + ".");
      return file.with(Fields.PEERS_DIAL, port);
    } catch (ClusterException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return file; // The real start reports the problem, and keeps the logs.
    } finally {
      remove(name);
    }
  }

  private void remove(String name) {
    ClusterFolder folder = clusters.home().folder(name);
    if (folder.exists() && folder.isTemporary()) {
      Threads.finish(() -> clusters.open(folder).down(true, 0, Progress.NONE));
    }
  }
}
