package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a snapshot over a slow or unreliable connection. */
final class SlowSnapshotIT extends SlowSnapshotFixture {

  @ParameterizedTest(name = "a bandwidth for {0}")
  @ValueSource(strings = {"'append','append-reply','snapshot','snapshot-reply'", "'snapshot'"})
  void a_follower_confirms_reads_during_a_slow_snapshot(String types) throws Exception {
    sendSlowly(types, PATIENT);
  }

  @Test
  void a_snapshot_transfer_resumes_after_resets() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3, PATIENT, OFTEN)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int behind = leader % 3 + 1;
      cluster.stop(behind);
      putUntilTheLogIsGone(cluster, leader);
      fault(
          cluster,
          leader,
          "{'effect':'reset','rate':0.25,'seed':1,'messages':['snapshot','snapshot-reply']}");

      cluster.start(behind);
      String sending = "n" + leader + " sending the snapshot to n" + behind;
      cluster.awaitLog(sending);
      int begun = (int) cluster.log.stream().takeWhile(line -> !line.contains(sending)).count();
      cluster.awaitLog("n" + behind + " installed snapshot");

      List<String> since = cluster.log.stream().skip(begun).toList();
      String broken = "n" + leader + " snapshot connection to n" + behind + " down";
      assertTrue(since.contains(broken), since.toString());
      assertTrue(
          since.stream().noneMatch(line -> line.matches(".* link .* down")), since.toString());
      assertTrue(since.stream().noneMatch(line -> line.contains("candidate")), since.toString());
    }
  }
}
