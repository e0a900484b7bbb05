package io.mq.ctl.e2e;

import io.mq.junit.MqCluster;
import io.mq.junit.Node;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import java.nio.file.Path;

/** Clusters of mq-junit that use the mqctl of this build, and not the developer's state folder. */
final class TestClusters {

  private TestClusters() {}

  static MqCluster mqnodes(int count) {
    return ofThisBuild(MqCluster.mqnodes(count));
  }

  static MqCluster fromFile(Path file) {
    return ofThisBuild(MqCluster.fromFile(file.toString()));
  }

  private static MqCluster ofThisBuild(MqCluster cluster) {
    return cluster
        .withEnv("MQCTL", Tool.root().resolve("mqctl/bin/mqctl").toString())
        .withEnv("XDG_STATE_HOME", Tool.root().resolve("mqctl/target/state").toString());
  }

  /** Returns a client of mqnodes that retries for longer than any election takes. */
  static MqClient patientClient(MqCluster cluster) {
    return new MqClient(
        cluster.nodes().stream().map(Node::url).toList(),
        ClientSettings.DEFAULT.withDeadlineMillis(120_000));
  }
}
