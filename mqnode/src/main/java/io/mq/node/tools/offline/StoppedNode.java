package io.mq.node.tools.offline;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.DirectoryId;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.replica.identity.Origin;
import io.mq.node.replica.identity.Refusal;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.inspect.LogInspector;
import io.mq.node.storage.inspect.Remains;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The data directory of a stopped node.
 *
 * @param path names it in messages
 * @param initial the members with which its log began; empty if that is lost
 * @param damages what is damaged or missing, one sentence each
 * @param hasWholeLog whether its log still has every entry that the node acknowledged
 * @param logStart the index of the snapshot that its log continues from
 * @param storage its identity; empty if that is lost
 * @param peers what it knows of the other directories
 * @param hasDiverged whether its queues were found to differ from those of other nodes of its
 *     founding
 */
public record StoppedNode(
    String path,
    Remains remains,
    Optional<Configuration> initial,
    List<String> damages,
    boolean hasWholeLog,
    LogIndex logStart,
    Optional<DirectoryId> storage,
    KnownPeers peers,
    boolean hasDiverged) {

  /**
   * Inspects a directory.
   *
   * @throws IOException if it cannot be read, or has another layout
   */
  public static StoppedNode inspect(String path, Disk disk) throws IOException {
    try {
      return inspect(path, disk, new Remains(disk));
    } catch (LogRefusedException e) {
      throw new IOException("data directory " + path + ": " + e.getMessage(), e);
    }
  }

  private static StoppedNode inspect(String path, Disk disk, Remains remains) throws IOException {
    Optional<Origin> origin = Origin.read(disk);
    Optional<Configuration> initial = origin.map(Origin::initial);
    KnownPeers peers = KnownPeers.open(disk);
    Optional<DirectoryId> storage = origin.map(peers::directory);
    boolean hasDiverged =
        Divergence.read(disk).filter(it -> it.kind() != Divergence.Kind.DISPLACED).isPresent();
    LogInspector.Report report;
    try {
      report = LogInspector.report(disk);
    } catch (LogRefusedException e) {
      // The rest of its message is advice for a node that wants to start.
      List<String> damages = List.of(e.getMessage().split(";", 2)[0]);
      return new StoppedNode(
          path, remains, initial, damages, false, LogIndex.ZERO, storage, peers, hasDiverged);
    }
    List<String> damages = new ArrayList<>();
    report.damages().forEach(damage -> damages.add(damage.describe()));
    report.underRepair().ifPresent(lost -> damages.add("its repair is unfinished: " + lost));
    boolean counts = peers.hasJoined() && Refusal.read(disk).isEmpty();
    if (!counts) {
      damages.add(
          "it has not joined its cluster, or was refused, and may replace a lost directory");
    }
    boolean hasWholeLog =
        counts
            && report.underRepair().isEmpty()
            && remains.identity().isPresent()
            && report.damages().stream().allMatch(StoppedNode::isOutsideOfLog);
    LogIndex start = report.mark().map(SnapshotPoint::index).orElse(LogIndex.ZERO);
    return new StoppedNode(
        path, remains, initial, damages, hasWholeLog, start, storage, peers, hasDiverged);
  }

  /** What is lost with these files shows when it is needed. */
  private static boolean isOutsideOfLog(Damage damage) {
    return damage.file().matches("(snapshot|kept)-.*|identity|log-end|(origin|peers)(-copy)?");
  }

  /** Returns true if another directory shows that this one is a replacement or an old copy. */
  boolean isStrangerTo(StoppedNode other) {
    return id().isPresent()
        && storage.isPresent()
        && other.peers.isStranger(id().get(), storage.get(), AdmissionRules.SOUND);
  }

  /** Returns the node that wrote the directory; empty if no file says so. */
  public Optional<NodeId> id() {
    return remains.identity().map(Identity::nodeId);
  }
}
