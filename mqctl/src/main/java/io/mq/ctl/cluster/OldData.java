package io.mq.ctl.cluster;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Has {@code mqnode convert} convert the data of release 0.1. Callers hold the cluster's lock. */
public final class OldData {

  /** How a user gets the data converted. */
  private static final String ADVICE =
      "run mqctl cluster down, then mqctl cluster up, which converts the data";

  private OldData() {}

  private static boolean mayHaveOldData(ClusterState state) {
    return state.kind().isMqnode() && Host.of(state).can(Ability.LOCAL_FILES);
  }

  /** Returns true if any of the nodes is down and has data of that release. */
  private static boolean isIn(Cluster cluster, List<NodeRecord> nodes) {
    return nodes.stream()
        .anyMatch(node ->
            DataLayout.needsConversion(cluster.folder().dataFolder(node.id()))
                && !cluster.host().isAlive(node));
  }

  /**
   * Converts the whole cluster if one of the nodes could not start otherwise.
   *
   * @throws ClusterException if that fails, or other nodes are running
   */
  static void convertFor(Cluster cluster, List<NodeRecord> nodes, Progress progress) {
    ClusterState state = cluster.state();
    if (!mayHaveOldData(state) || !isIn(cluster, nodes)) {
      return;
    }
    MqnodeCommands mqnode = new MqnodeCommands(cluster);
    if (Host.isRunning(state)) {
      throw ClusterException.failed(
          "the data of release 0.1 can be converted only while all nodes are stopped; "
              + ADVICE
              + ".");
    }
    progress.note("Converting the data of release 0.1.");
    List<String> arguments = new ArrayList<>(List.of("convert"));
    arguments.addAll(mqnode.dataFolders());
    MqnodeCommands.Ended ended = mqnode.run(arguments, MqnodeCommands.LONG_MILLIS);
    if (!ended.has(0)) {
      List<String> lines = new ArrayList<>(List.of(ended.error()));
      lines.addAll(ended.lines());
      throw ClusterException.failed(String.join("\n  ", lines));
    }
    ended.lines().forEach(progress::note);
  }

  /** Deletes the files that a conversion has kept. Call this once the cluster serves. */
  static void deleteKeptFiles(Cluster cluster, Progress progress) {
    ClusterState state = cluster.state();
    for (NodeId node : mayHaveOldData(state) ? state.nodeIds() : List.<NodeId>of()) {
      Path data = cluster.folder().dataFolder(node);
      Path old = data.resolve(DataLayout.OLD_FILES);
      Path marker = data.resolve(DataLayout.CONVERTED);
      if (Files.exists(marker) && !DataLayout.needsConversion(data)) {
        try (Stream<Path> files = Files.list(old)) {
          for (Path file : files.filter(other -> !other.equals(marker)).toList()) {
            Files.delete(file);
          }
          Files.delete(marker); // Last, so that the next start completes an interrupted deletion.
          Files.delete(old);
        } catch (IOException e) {
          throw ClusterException.failed("cannot delete " + e.getMessage() + ".");
        }
        progress.deleted(
            "Removed " + old + ", the files of " + node + " from before the conversion.");
      }
    }
  }
}
