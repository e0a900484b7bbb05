package io.mq.ctl.systems.base;

import io.mq.ctl.chaos.nemesis.DiskFaults;
import io.mq.ctl.chaos.nemesis.Disks;
import io.mq.ctl.chaos.nemesis.FaultKind;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ProgramDisks;
import io.mq.ctl.config.OtherProgram;
import io.mq.ctl.power.DiskRecord;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.power.PowerLoss;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The disks of a cluster that runs another program. */
public final class ClusterDisks implements Disks {

  private final ProgramDisks disks;
  private final List<NodeId> supervised;

  ClusterDisks(Cluster cluster) {
    disks = new ProgramDisks(cluster);
    supervised = disks.settings().isSupervised() ? cluster.state().nodeIds() : List.of();
  }

  /** Returns some kinds of faults, and those of the disk that a program's settings allow. */
  public static List<FaultKind> addTo(List<FaultKind> others, OtherProgram program) {
    List<FaultKind> kinds = new ArrayList<>(others);
    if (program.keepsData() && program.disks().isSupervised()) {
      kinds.addAll(DiskFaults.SUPERVISED);
    }
    if (program.keepsData() && program.disks().damage().isPresent()) {
      kinds.addAll(DiskFaults.DAMAGE);
    }
    return List.copyOf(kinds);
  }

  @Override
  public Map<NodeId, PowerLoss> losePower(List<NodeId> nodes, OptionalLong seed) {
    return disks.losePower(nodes, seed);
  }

  @Override
  public void sync() {
    supervised.forEach(disks::sync);
  }

  @Override
  public Map<NodeId, DiskRecord> records(long sinceMillis) {
    Map<NodeId, DiskRecord> records = new TreeMap<>();
    supervised.forEach(node -> records.put(node, disks.record(node, sinceMillis)));
    return records;
  }

  @Override
  public Map<NodeId, String> damage(List<NodeId> nodes, FileDamage damage, RandomGenerator random) {
    return disks.damage(nodes, damage, random);
  }

  @Override
  public List<NodeId> damaged() {
    return disks.damaged();
  }
}
