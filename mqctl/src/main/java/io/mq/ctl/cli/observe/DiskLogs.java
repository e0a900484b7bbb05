package io.mq.ctl.cli.observe;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MqnodeCommands;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.CallThreads;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Reads the ends of the logs of nodes that do not answer. It runs {@code mqnode inspect}, which
 * neither changes nor locks a data directory, so the node can start meanwhile.
 */
final class DiskLogs {

  private static final long TIMEOUT_MILLIS = 60_000;
  private static final int DAMAGED = 4;

  private DiskLogs() {}

  /** Returns the logs of those silent nodes that have data on this machine. */
  static Map<NodeId, EntryTable.Part> read(
      Cluster cluster, List<NodeHealth> nodes, Consumer<String> warn) {
    List<NodeId> silent =
        nodes.stream().filter(node -> node.state().isEmpty()).map(NodeHealth::id).toList();
    if (silent.isEmpty() || !cluster.host().can(Ability.LOCAL_FILES)) {
      return Map.of();
    }
    MqnodeCommands mqnode = new MqnodeCommands(cluster);
    Map<NodeId, EntryTable.Part> logs = new ConcurrentSkipListMap<>();
    Map<NodeId, String> warnings = new ConcurrentSkipListMap<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (NodeId node : silent) {
        String data = cluster.folder().dataFolder(node).toAbsolutePath().toString();
        if (mqnode.dataFolders().contains(data)) {
          threads.execute(() -> {
            try {
              logs.put(node, read(mqnode, data));
              if (logs.get(node).last().isEmpty()) {
                warnings.put(node, "the log of " + node + " is damaged, so its end is unknown.");
              }
            } catch (IOException | ClusterException e) {
              warnings.put(node, "cannot read the disk of " + node + ": " + e.getMessage());
            }
          });
        }
      }
    }
    warnings.values().forEach(warn);
    return logs;
  }

  private static EntryTable.Part read(MqnodeCommands mqnode, String data) throws IOException {
    MqnodeCommands.Ended ended = mqnode.run(List.of("inspect", "--tail", data), TIMEOUT_MILLIS);
    if ((!ended.has(0) && !ended.has(DAMAGED)) || ended.lines().isEmpty()) {
      throw new IOException(ended.error().lines().findFirst().orElse(""));
    }
    JsonObject json = Json.parse(ended.lines().getLast());
    LogExcerpt excerpt = LogExcerpt.read(json);
    Optional<Long> last =
        ended.has(0) ? Optional.of(excerpt.after() + excerpt.entries().size()) : Optional.empty();
    return new EntryTable.Part(json.number("term"), Optional.empty(), last, excerpt);
  }
}
