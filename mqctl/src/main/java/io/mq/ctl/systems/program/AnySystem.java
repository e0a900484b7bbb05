package io.mq.ctl.systems.program;

import io.mq.ctl.chaos.faults.SystemUnderTest.Traits;
import io.mq.ctl.chaos.load.Connector.Client;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.config.OtherSystem;
import io.mq.ctl.proxy.ClientProgram;
import io.mq.ctl.proxy.ProxyConfig;
import io.mq.ctl.systems.base.ClusterSystem;
import io.mq.ctl.systems.base.ProgramClient;
import java.util.List;
import java.util.Optional;

/** A cluster of any system, used through the client program that its cluster file names. */
public final class AnySystem extends ClusterSystem {

  private final Traits traits;

  private final OtherSystem system;

  public AnySystem(Cluster cluster, OtherSystem system, Traits traits) {
    super(cluster);
    this.traits = traits;

    this.system = system;
  }

  @Override
  public Traits traits() {
    return traits;
  }

  /** Connects a client that stays with its node, as applications do, unless followers refuse. */
  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    String node = nodes().get(firstNode % nodes().size()).toString();
    List<ProxyConfig.Node> addresses =
        cluster().state().nodes().stream()
            .map(each -> new ProxyConfig.Node(each.id(), each.clientUrl()))
            .toList();
    ClientProgram program = startClient(name, system.client(), addresses);
    return system.leaderOnly()
        ? new LeaderClient(
            node,
            next -> new ProgramClient(program, next, next),
            () -> health().leader().map(leader -> leader.id().toString()))
        : new ProgramClient(program, node, node);
  }

  /** The keys go with the cluster, or stay: the protocol cannot delete them. */
  @Override
  public Optional<String> delete(List<String> keys) {
    return Optional.empty();
  }
}
