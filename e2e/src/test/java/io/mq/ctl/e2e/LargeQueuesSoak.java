package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More is put into three nodes with small heaps than these can hold. */
@Timeout(600)
class LargeQueuesSoak {

  private static final String TOPIC = "orders";
  private static final int MESSAGES = 280;
  private static final String PADDING = "x".repeat(400_000);

  private static final ClientSettings PATIENT = ClientSettings.DEFAULT.withDeadlineMillis(60_000);

  @Test
  void given_more_messages_than_memory_then_all_come_out_in_order_even_after_a_crash()
      throws Exception {
    try (RealCluster cluster = RealCluster.start(3, "", "96m")) {
      try (MqClient client = new MqClient(cluster.clientUrls(), PATIENT)) {
        MqSession session = client.session();
        assertEquals(new Outcome.Done<>(true), session.createTopic(TOPIC));
        for (int i = 0; i < MESSAGES; i++) {
          assertEquals(new Outcome.Done<>(true), session.put(TOPIC, message(i)));
        }
      }
      assertTrue(cluster.nodes().stream().allMatch(RealNode::isAlive), "all nodes run");

      cluster.killAll();
      cluster.startAll();

      try (MqClient client = new MqClient(cluster.clientUrls(), PATIENT)) {
        MqSession session = client.session();
        for (int i = 0; i < MESSAGES; i++) {
          assertEquals(new Outcome.Done<>(message(i)), session.get(TOPIC), i + "");
        }
      }
    }
  }

  private static String message(int number) {
    return number + PADDING;
  }
}
