package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leaders that hang or are cut off while clients put: nothing is lost, nothing is doubled. */
@Timeout(600)
class PauseAndPartitionSoak extends FiveNodesUnderLoad {

  @Test
  void given_a_leader_paused_and_resumed_then_it_follows_and_nothing_is_lost() throws Exception {
    for (int round = 0; round < 3; round++) {
      RealNode old = cluster.awaitLeader();
      old.pause();
      RealNode successor = cluster.awaitLeader();
      assertNotEquals(old.id(), successor.id());
      producers.awaitMorePuts(101);
      old.resume();
      waitFor("the old leader follows")
          .until(() -> cluster.state(old).filter(s -> s.role().equals("FOLLOWER")).isPresent());
    }
    producers.stop();
    assertEquals(List.of(), producers.refusals());
    producers.assertAllCameThrough(client, topic);
    cluster.awaitConvergence();
  }

  @Test
  void given_a_leader_cut_off_then_it_acknowledges_nothing_and_after_healing_nothing_is_lost()
      throws Exception {
    for (int round = 0; round < 3; round++) {
      RealNode old = cluster.awaitLeader();
      cluster.isolate(old);
      try (MqClient stubborn =
          new MqClient(
              List.of(old.clientUrl()),
              ClientSettings.DEFAULT.withoutRedirects().withDeadlineMillis(1_500))) {
        // No session can be opened there either, so the put itself is never sent.
        assertInstanceOf(Outcome.Refused.class, stubborn.session().put(topic, "p99-1"));
      }
      waitFor("a successor").until(() -> cluster.leader().filter(it -> it != old).isPresent());
      producers.awaitMorePuts(101);
      cluster.heal(old);
      cluster.awaitLeader();
    }
    producers.stop();
    assertEquals(List.of(), producers.refusals());
    producers.assertAllCameThrough(client, topic);
    cluster.awaitConvergence();
  }
}
