package io.mq.ctl.chaos.drive.adapters.program;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;

/** A cluster of another program that speaks the RRMQ API. */
public final class RrmqProgram extends ClusterSystem {

  private static final int CONNECT_MILLIS = 300;
  private static final int CONNECTIONS = 64;

  private final Http http;

  public RrmqProgram(Cluster cluster, Traits traits) {
    super(cluster, traits);
    http = new Http(CONNECT_MILLIS, CONNECTIONS, Credentials.NONE, cluster.host().route().dialer());
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    return new CourseClient(
        http,
        () ->
            health()
                .leader()
                .map(NodeHealth::node)
                .map(node -> new CourseClient.Node(node.id().toString(), node.clientUrl())),
        System::nanoTime);
  }

  @Override
  public void close() {
    super.close();
    http.close();
  }
}
