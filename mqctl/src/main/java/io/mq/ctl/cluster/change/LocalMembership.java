package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MissedFaults;
import io.mq.ctl.cluster.NewCluster;
import io.mq.ctl.cluster.NodeProcesses;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.DataFolder;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.Progress;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Changes the members of a cluster whose nodes mqctl runs on this machine. */
final class LocalMembership extends NodeByNodeMembership {

  private final long graceMillis;
  private final OptionalLong startMillis;

  LocalMembership(
      Cluster cluster,
      long graceMillis,
      OptionalLong startMillis,
      long timeoutMillis,
      Progress progress) {
    super(cluster, timeoutMillis, progress);
    this.graceMillis = graceMillis;
    this.startMillis = startMillis;
  }

  @Override
  List<NodeRecord> place(ClusterState state, List<NodeId> ids) {
    OlderNodes.requireNone(cluster);
    return ThisMachine.place(state, ids, NewCluster.pinned(cluster.home()));
  }

  @Override
  List<NodeId> admit(List<NodeRecord> nodes) {
    MembershipChange withStart = change();
    nodes.stream().filter(node -> !node.hasData()).forEach(node -> recordFaults(node.id()));
    new NodeProcesses(cluster, progress).start(nodes, startMillis.orElse(timeoutMillis));
    return (startMillis.isPresent() ? change() : withStart).admit(nodes);
  }

  /** Records which faults a new node inherits, such as those that keep it on one side. */
  private void recordFaults(NodeId node) {
    for (RecordedFault fault : new FaultFile(cluster.folder()).inheritedBy(node)) {
      String text = node + ": " + FaultSummary.forPeople(fault.spec().describe());
      long millis = Math.max(0, fault.endMillis() - System.currentTimeMillis());
      List<Part> parts = List.of(new Part(node, fault.spec()));
      cluster.actions().record(new FaultBegan(text, millis / 1_000 * 1_000, parts));
    }
  }

  @Override
  void discard(List<NodeId> nodes) {
    new NodeProcesses(cluster, progress).stop(nodes, graceMillis);
    cluster.deleteData(nodes, progress);
  }

  @Override
  public NodeId rejoin(NodeId node) {
    OlderNodes.requireNone(cluster);
    NodeRecord record = cluster.state().node(node);
    change().removeMembers(List.of(node));
    new NodeProcesses(cluster, progress).stop(List.of(node), graceMillis);
    // A diverged node may hold the only copy of some messages, and may not know that it differs.
    cluster.folder().moveDataAside(cluster.state(), node, progress);
    cluster.deleteData(List.of(node), progress);
    NodeId replacement = planReplacement(record);
    MissedFaults.afterRemoval(cluster);
    resume();
    return replacement;
  }

  /** Saves a new node in place of a removed one, with its ports and settings. */
  private NodeId planReplacement(NodeRecord removed) {
    ClusterState state = cluster.state();
    NodeId id = new NodeId(state.lastNumber() + 1);
    NodeOverrides own = removed.overrides();
    Optional<String> data = own.data().map(folder -> DataFolder.forReplacement(folder, id));
    NodeRecord added =
        NodeRecord.joining(
            id,
            removed.ip(),
            removed.port(),
            removed.internalPort(),
            new NodeOverrides(own.timing(), own.heap(), own.jvmOptions(), data));
    cluster.folder().write(state.without(List.of(removed.id())).plus(List.of(added)));
    return id;
  }
}
