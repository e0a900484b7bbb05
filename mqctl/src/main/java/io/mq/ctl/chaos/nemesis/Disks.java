package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.power.DiskRecord;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.power.PowerLoss;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** The disks of nodes that cannot inject faults themselves. Methods throw a ClusterException. */
public interface Disks {

  /**
   * Cuts the power of nodes, and returns what those that ran have lost.
   *
   * @param seed chooses a part of the unsynced data to drop; without one, all of it is dropped
   */
  Map<NodeId, PowerLoss> losePower(List<NodeId> nodes, OptionalLong seed);

  /** Counts all that the nodes have written so far as synced. */
  void sync();

  /** Returns what has happened since a time of the wall clock; empty without a supervisor. */
  Map<NodeId, DiskRecord> records(long sinceMillis);

  /** Damages a file of each of these stopped nodes, and returns what was done. */
  Map<NodeId, String> damage(List<NodeId> nodes, FileDamage damage, RandomGenerator random);

  /** Returns the nodes whose files have ever been damaged. */
  List<NodeId> damaged();
}
