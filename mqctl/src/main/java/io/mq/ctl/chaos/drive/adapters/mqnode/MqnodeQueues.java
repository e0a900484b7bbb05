package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.cluster.Cluster;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of mqnode with its own clients. In a sandbox that is all, and it has the faults of any
 * program; otherwise it is a {@link Mqnode}.
 */
public class MqnodeQueues extends ClusterSystem {

  final QueueClients clients;

  public MqnodeQueues(Cluster cluster, Traits traits) {
    super(cluster, traits);
    clients = new QueueClients(cluster);
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    return clients.connect(firstNode, withSession);
  }

  @Override
  public boolean sharesRequests() {
    return true;
  }

  @Override
  public Optional<Client> connectReader() {
    return Optional.of(clients.connectReader());
  }

  @Override
  public Optional<String> delete(List<String> topics) {
    return clients.delete(topics);
  }
}
