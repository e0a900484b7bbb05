package io.mq.ctl.cluster;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * Tells a node of the changes to its faults that it has missed: an mqnode that was paused, or a
 * sidecar that has restarted. An mqnode that starts reads the {@link FaultFile} itself.
 */
public final class MissedFaults {

  private MissedFaults() {}

  /**
   * Brings the record and some nodes up to date. If that fails for a fault, the list of faults
   * shows it as lapsed.
   */
  public static void deliver(Cluster cluster, Collection<NodeId> nodes) {
    FaultFile file = new FaultFile(cluster.folder());
    List<RecordedFault> recorded = file.refresh();
    for (NodeId node : nodes) {
      List<RecordedFault> own = recorded.stream().filter(it -> it.node().equals(node)).toList();
      if (!own.isEmpty()) {
        try {
          deliver(file, own, cluster.admin(), cluster.layout(), node);
        } catch (IOException e) {
          // The node is down again or hangs. The record keeps what it lacks.
        }
      }
    }
  }

  /** Ends the faults of links to nodes that have been removed. */
  public static void afterRemoval(Cluster cluster) {
    Host host = cluster.host();
    deliver(
        cluster,
        cluster.state().nodes().stream()
            .filter(node -> host.state(node) == Host.RunState.RUNNING)
            .map(NodeRecord::id)
            .toList());
  }

  private static void deliver(
      FaultFile file,
      List<RecordedFault> recorded,
      AdminClient admin,
      ClusterState state,
      NodeId id)
      throws IOException {
    NodeRecord node = state.node(id);
    List<FaultView> enforced = admin.faults(node);
    // New faults come first, so that a link that stays blocked is never open in between.
    for (RecordedFault fault : recorded) {
      long millis = fault.endMillis() - System.currentTimeMillis();
      if (fault.outlivesProcess() && millis > 0 && enforced.stream().noneMatch(fault::matches)) {
        FaultSpec rest =
            withoutFormerPeers(fault.spec(), state)
                .lasting(Math.min(millis, FaultSpec.MAX_LEASE_MILLIS));
        FaultView injected = admin.addFaults(node, List.of(rest)).getFirst();
        if (!file.replace(fault, fault.replacedBy(injected.id(), injected.spec()))) {
          var _ = admin.clearFault(node, injected.id());
        }
      }
    }
    for (RecordedFault fault : recorded) {
      if (fault.status() == RecordedFault.Status.CLEARED) {
        if (enforced.stream().anyMatch(fault::matches)) {
          var _ = admin.clearFault(node, fault.id());
        }
        file.forget(fault::equals);
      }
    }
  }

  /** Returns a fault without the peers that have been removed, which a node refuses to name. */
  public static FaultSpec withoutFormerPeers(FaultSpec spec, ClusterState state) {
    return spec.between(
        spec.peers().stream()
            .filter(peer -> state.nodeIds().contains(peer) || peer.equals(NodeId.CLIENT))
            .toList());
  }
}
