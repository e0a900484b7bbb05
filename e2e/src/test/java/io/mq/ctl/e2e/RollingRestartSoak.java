package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Producers.Acknowledged;
import io.mq.junit.MqCluster;
import io.mq.junit.MqException;
import io.mq.shared.client.MqClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster is renewed node by node under load, and its clients hardly notice. */
class RollingRestartSoak {

  private static final int CLIENTS = 4;

  @Test
  void given_load_when_every_node_restarts_in_turn_then_no_request_fails() throws Exception {
    try (MqCluster cluster = TestClusters.mqnodes(3).start();
        MqClient client = TestClusters.patientClient(cluster)) {
      client.session().createTopic("t");
      List<String> pids = pids(cluster);
      Producers producers = Producers.start(client, "t", CLIENTS);
      producers.awaitMorePuts(101);

      long before = System.nanoTime();
      cluster.mqctl("cluster", "restart", "--rolling");
      long after = System.nanoTime();
      producers.stop();

      List<Acknowledged> all =
          producers.acknowledged().stream()
              .filter(put -> put.answeredNanos() - before >= 0 && put.answeredNanos() - after <= 0)
              .toList();
      System.out.printf(
          "rolling restart of 3 nodes under %d clients: %d ms, %d puts acknowledged, none failed,"
              + " longest gap between acknowledgements %d ms, longest put %d ms%n",
          CLIENTS,
          (after - before) / 1_000_000,
          all.size(),
          Producers.longestGapMillis(all),
          longestPutMillis(all));
      assertEquals(List.of(), producers.refusals());
      assertEquals(List.of(), producers.unknowns());
      assertTrue(all.size() > 100, "there was load: " + all.size());
      assertEquals(3, pids(cluster).stream().filter(pid -> !pids.contains(pid)).count());
      producers.assertAllCameThrough(client, "t");
    }
  }

  private static List<String> pids(MqCluster cluster) {
    // The command fails during an election, and if the leader does not answer in time.
    return waitFor("a status with a leader")
        .ignoreExceptionsInstanceOf(MqException.class)
        .until(() -> cluster.mqctl("status", "-o", "yaml"), status -> !status.isEmpty())
        .lines()
        .filter(line -> line.contains("pid:"))
        .toList();
  }

  private static long longestPutMillis(List<Acknowledged> puts) {
    return puts.stream().mapToLong(put -> put.answeredNanos() - put.sentNanos()).max().orElse(0)
        / 1_000_000;
  }
}
