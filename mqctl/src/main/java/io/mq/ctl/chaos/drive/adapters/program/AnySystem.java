package io.mq.ctl.chaos.drive.adapters.program;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.chaos.drive.adapters.base.ProgramClient;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.ProgramMembership;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Copies;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A cluster of any system, used through the client program that its cluster file names. */
public final class AnySystem extends ClusterSystem {

  private final boolean isLeaderOnly;
  private final List<NodeId> targets;
  private final Optional<ProgramMembers> members;

  public AnySystem(Cluster cluster, Traits traits) {
    super(cluster, traits);
    this.isLeaderOnly = cluster.layout().description().get(Fields.LEADER_ONLY);
    this.targets = Containers.targets(cluster.layout());
    this.members = ProgramMembership.of(cluster).map(found -> new ProgramMembers(cluster, found));
  }

  @Override
  public List<NodeId> targets() {
    return targets;
  }

  @Override
  public String nodesOf(String name) {
    return Containers.selector(cluster().state(), name);
  }

  /** Connects a client that stays with its node, as applications do, unless followers refuse. */
  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    String node = targets().get(firstNode % targets().size()).toString();
    List<SidecarConfig.Node> addresses =
        targets().stream()
            .map(cluster().state()::node)
            .map(each -> new SidecarConfig.Node(each.id(), each.clientUrl()))
            .toList();
    List<String> command = Copies.clientCommand(cluster().folder(), cluster().state());
    ClientProgram program = startClient(name, command, addresses);
    return isLeaderOnly
        ? new LeaderClient(
            node,
            next -> client(program, next),
            () -> status().leader().map(leader -> leader.id().toString()),
            program::close)
        : client(program, node);
  }

  /** Each client is a process anyway, and the waits of a virtual thread wake more threads. */
  @Override
  public ExecutorService clientThreads() {
    return Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("client-", 1).factory());
  }

  @Override
  public boolean isLeaderOnly() {
    return isLeaderOnly;
  }

  private Client client(ClientProgram program, String node) {
    Client client = new ProgramClient(program, node, node);
    return members.map(known -> known.guard(node, client)).orElse(client);
  }

  @Override
  public Optional<Members> members() {
    return members.map(Members.class::cast);
  }

  @Override
  protected List<NodeId> startable(List<NodeId> nodes) {
    return members.map(known -> nodes.stream().filter(known::mayRun).toList()).orElse(nodes);
  }

  @Override
  protected boolean isMember(String node) {
    return members.map(known -> known.isMember(node)).orElse(true);
  }

  @Override
  public Optional<Obstacle> settle() {
    return members.flatMap(ProgramMembers::settle);
  }
}
