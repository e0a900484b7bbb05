package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** The tests of a subclass share five nodes. Each begins with eight clients that keep putting. */
abstract class FiveNodesUnderLoad {

  private static final ClientSettings PATIENT =
      ClientSettings.DEFAULT.withDeadlineMillis(60_000).withMaxIdleConnections(16);

  static RealCluster cluster;

  final String topic = UUID.randomUUID().toString();
  MqClient client;
  Producers producers;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = RealCluster.start(5);
  }

  @BeforeEach
  void startProducers() {
    client = new MqClient(cluster.clientUrls(), PATIENT);
    assertEquals(new Outcome.Done<>(true), client.session().createTopic(topic));
    producers = Producers.start(client, topic, 8);
  }

  @AfterEach
  void stopProducers() throws InterruptedException {
    producers.stop();
    client.close();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }
}
