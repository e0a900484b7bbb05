package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.tools.offline.OfflineBackup;
import io.mq.node.tools.offline.StoppedNode;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs {@code mqnode backup} on copies of the disks of a simulated cluster, and checks it. */
final class OfflineBackups {

  private OfflineBackups() {}

  /**
   * Backs up the servers' own disks.
   *
   * @param strays other disks that the operator names as well
   */
  static void take(Site site, ServerCluster cluster, List<Volume> strays) {
    List<Volume> volumes = new ArrayList<>(strays);
    cluster.servers.forEach(server -> volumes.add(server.own));
    Messages saved = new Messages();
    try {
      List<StoppedNode> nodes = new ArrayList<>();
      for (Volume volume : volumes) {
        nodes.add(StoppedNode.inspect("disk " + (nodes.size() + 1), volume.disk.copy()));
      }
      OfflineBackup backup = new OfflineBackup(nodes, site.assembly.oneFounding());
      boolean isComplete = backup.writeTo(saved);
      site.trace(
          "op", () -> "backs up " + saved.byId.size() + " messages, complete: " + isComplete);
      if (isComplete) {
        site.invariants.backedUp(saved.byId);
      }
    } catch (IOException e) {
      site.trace("op", () -> "gets no backup: " + e.getMessage());
      boolean mayBeMixed =
          volumes.stream().anyMatch(volume -> volume.isOfOtherCluster)
              || cluster.servers.stream().anyMatch(server -> server.isAmbiguous);
      check(mayBeMixed, OperatorInvariants.WHOLE_BACKUP, e::getMessage);
    }
  }

  private static final class Messages implements BackupContent<IOException> {
    private final Map<Long, String> byId = new TreeMap<>();
    private String topic = "";

    @Override
    public void time(long logMillis) {}

    @Override
    public void topic(String name, long nextMessageId, SortedMap<String, String> settings) {
      topic = name;
    }

    @Override
    public void message(BackupMessage message, byte[] body) {
      if (topic.equals(ServerFiles.TOPIC)) {
        byId.put(message.id(), new String(body, StandardCharsets.UTF_8));
      }
    }
  }
}
