package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Five nodes, eight clients that put, and nodes that die of SIGKILL meanwhile. */
@Timeout(600)
class KillsUnderLoadSoak extends FiveNodesUnderLoad {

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
