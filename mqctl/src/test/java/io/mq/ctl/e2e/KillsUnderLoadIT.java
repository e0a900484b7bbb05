package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Five nodes, eight clients that put, and nodes that die of SIGKILL meanwhile. */
@Timeout(600)
class KillsUnderLoadIT {

  private static final ClientSettings PATIENT =
      ClientSettings.DEFAULT.withDeadlineMillis(60_000).withMaxIdleConnections(16);

  private static RealCluster cluster;

  private final String topic = UUID.randomUUID().toString();
  private MqClient client;
  private Producers producers;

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

  @Test
  void given_the_leader_killed_five_times_then_each_put_comes_out_once_and_in_order()
      throws Exception {
    for (int round = 1; round <= 5; round++) {
      producers.awaitMorePuts(500);
      RealNode leader = cluster.awaitLeader();
      leader.kill();
      producers.awaitMorePuts(200);
      leader.start();
    }
    producers.stop();
    assertEquals(List.of(), producers.refusals(), "a patient client is never refused here");
    assertEquals(List.of(), producers.unknowns(), "retries in a session end in an answer");
    producers.assertAllCameThrough(client, topic);
    cluster.awaitConvergence();
    System.out.println(
        "5 leaders killed under load: "
            + producers.acknowledgedCount()
            + " acknowledged puts, each came out once and in its producer's order");
  }

  @Test
  void given_all_five_killed_at_once_then_after_their_start_all_acknowledged_is_there()
      throws Exception {
    producers.awaitMorePuts(2_000);
    cluster.killAll();
    cluster.startAll();
    cluster.awaitLeader();
    producers.awaitMorePuts(10);
    producers.stop();
    assertEquals(List.of(), producers.refusals(), "a patient client is never refused here");
    producers.assertAllCameThrough(client, topic);
    cluster.awaitConvergence();
    System.out.println(
        "all five killed under load: all "
            + producers.acknowledgedCount()
            + " acknowledged puts are there");
  }
}
