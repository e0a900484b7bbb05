package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Admin;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Selectable;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A cluster of mqnode, which injects faults into itself and can change its members. */
public sealed class Mqnode extends MqnodeQueues implements Admin permits MqnodeSqs {

  private static final long TRANSFER_MILLIS = 5_000;

  /** What the nodes inject into themselves. */
  private static final Need[] OWN_FAULTS = {
    Need.NETWORK, Need.PACKETS, Need.DISKS, Need.DAMAGE, Need.CLOCKS
  };

  static final Offers OFFERS =
      Offers.of(OWN_FAULTS)
          .with(Need.PROCESSES, Need.PAUSE, Need.WIPE, Need.MEMBERS, Need.ELECTIONS);

  private final MqnodeMembers members;
  private final boolean allowsFaults;

  /** Opens a running cluster. */
  public Mqnode(Cluster cluster, Traits traits) {
    super(cluster, traits);
    members = new MqnodeMembers(cluster, this::setNodes);
    allowsFaults =
        cluster.state().attachment().isEmpty()
            || cluster.state().nodes().stream().noneMatch(cluster.admin()::refusesFaults);
  }

  public static Traits traits(int nodes) {
    return traits(nodes, OFFERS);
  }

  static Traits traits(int nodes, Offers offers) {
    return new Traits(nodes, offers, true, Selectable.OF_MQNODE, 1);
  }

  /** Leaves out what the host or the nodes of this cluster rule out. */
  @Override
  public final Traits traits() {
    Host host = cluster().host();
    String noProcesses = "mqctl cannot do that to the processes of this cluster";
    Offers offers = super.traits().offers();
    if (!host.can(Ability.PROCESSES)) {
      offers = offers.without(noProcesses, Need.PROCESSES);
    }
    if (!host.can(Ability.PAUSE)) {
      offers = offers.without(noProcesses, Need.PAUSE);
    }
    if (!host.can(Ability.DELETE_DATA)) {
      offers = offers.without(noProcesses, Need.WIPE, Need.MEMBERS);
    } else if (host.scaling() == Host.Scaling.BY_STATEFUL_SET) {
      offers = offers.without("a StatefulSet can only lose its last pods", Need.MEMBERS);
    }
    if (!allowsFaults) {
      offers = offers.without("they must run with --allow-faults", OWN_FAULTS);
    }
    return traits(members.initialSize(), offers);
  }

  @Override
  public Optional<Members> members() {
    return Optional.of(members);
  }

  @Override
  public Set<NodeId> damaged() {
    return health().nodes().stream()
        .filter(NodeHealth::isRepairing)
        .map(NodeHealth::id)
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<Admin> admin() {
    return Optional.of(this);
  }

  @Override
  public NodeId transferLeader() {
    return cluster().transferLeader(Optional.empty(), TRANSFER_MILLIS).id();
  }

  @Override
  public boolean askForTransfer(NodeId leader, NodeId successor) {
    try {
      var _ = cluster().admin().transfer(cluster().state().node(leader), Optional.of(successor));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public boolean takeSnapshot(NodeId node) {
    try {
      cluster().admin().takeSnapshot(cluster().state().node(node));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public List<NodeId> startElections(List<NodeId> nodes) {
    Set<NodeId> refused = cluster().startElections(nodes).keySet();
    return nodes.stream().filter(node -> !refused.contains(node)).toList();
  }

  @Override
  public List<NodeId> losePower(List<NodeId> nodes) {
    return cluster().losePower(nodes);
  }

  @Override
  public String current(String selector) {
    return members.current(selector);
  }

  @Override
  protected List<NodeId> startable(List<NodeId> nodes) {
    return members.startable(nodes);
  }

  @Override
  protected Collection<NodeId> everNodes() {
    return members.everMembers();
  }

  /** Restores the members, then waits until all have applied what is committed. */
  @Override
  public Optional<Obstacle> settle() {
    return members.restore().map(Obstacle::of).or(() -> lagging(health()));
  }

  private static Optional<Obstacle> lagging(ClusterHealth health) {
    if (health.leader().isEmpty()) {
      return Optional.of(Obstacle.of("there is no leader"));
    }
    long committed = health.leader().flatMap(leader -> leader.state()).orElseThrow().commitIndex();
    return health.nodes().stream()
        .flatMap(node -> node.state().stream())
        .filter(state -> state.appliedIndex() < committed)
        .map((AdminState state) ->
            Obstacle.ofNode(
                state.node(),
                "has applied only %d of %d entries".formatted(state.appliedIndex(), committed)))
        .findFirst();
  }
}
