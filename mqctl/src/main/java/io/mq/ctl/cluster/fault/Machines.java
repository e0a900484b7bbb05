package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The machines of a sandbox, for the faults that replace one. Methods throw a {@code
 * ClusterException} if they fail. For one thread at a time.
 */
public final class Machines {

  private final Cluster cluster;
  private final SortedSet<String> emptied = new TreeSet<>();

  public Machines(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Lets the machine of a node that is about to be killed fall silent, until its next start.
   *
   * @param closes whether its open connections are still closed
   */
  public void unplug(NodeId node, Tells tells, boolean closes) {
    SupervisorClient.unplug(cluster.state(), node, tells.hosts(cluster.state()), closes);
  }

  /** Has the network answer each HTTP request to a node, at most until this process ends. */
  public void standIn(NodeId node, int status) {
    var _ = SupervisorClient.standIn(cluster.state(), node, status);
  }

  /** Lets the requests through again, and returns what the stand-in has answered. */
  public FaultEvidence endStandIn(NodeId node) {
    return SupervisorClient.standIn(cluster.state(), node, 0);
  }

  /** Gives a stopped node a new address, to which its names lead. */
  public void move(NodeId node) {
    SupervisorClient.move(cluster.state(), node);
  }

  /**
   * Resets the connections on which a node keeps resending to an address that its peer has left.
   * Returns true if it had any.
   */
  public boolean resetDeadConnections(NodeId node) {
    return SupervisorClient.resetDeadConnections(cluster.state(), node);
  }

  /** Lets the next start of a node create a new container, with the volumes of the old one. */
  public void recreate(NodeId node) {
    ClusterState state = cluster.state();
    Containers.recreate(cluster.folder(), state, node);
    Containers.of(state, node)
        .filter(container -> container.data().isUnknown())
        .ifPresent(container -> emptied.add(container.service()));
  }

  /** Says once if a service has been recreated that has no volume in which data could stay. */
  public Optional<String> takeLoss() {
    Optional<String> service = emptied.stream().findFirst();
    emptied.clear();
    return service.map(name ->
        ("%s has no volume, so it came back without its files; give it one, or write"
                + " x-mq.data.%1$s: [] if the system must survive that")
            .formatted(name));
  }

  /** Returns what the nodes have sent each other, if the sidecar tells. */
  public Optional<List<Conversation>> conversations() {
    return SupervisorClient.conversations(cluster.state());
  }
}
