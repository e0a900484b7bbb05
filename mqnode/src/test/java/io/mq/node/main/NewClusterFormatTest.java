package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Formats;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The format with which a cluster starts. */
final class NewClusterFormatTest {

  @TempDir private Path folder;

  @Test
  void a_new_cluster_uses_what_all_releases_support_until_its_last_member_has_connected()
      throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.start(1);
      cluster.start(2);
      int leader = cluster.awaitLeader();

      assertEquals(201, cluster.client(leader).call("PUT", "/v1/topics/t", null).statusCode());
      assertEquals(Formats.OF_ALL_RELEASES, format(cluster, leader));

      cluster.start(3);
      waitFor("the newest format").until(() -> format(cluster, 3) == Formats.NEWEST);
    }
  }

  @Test
  void the_first_session_learns_the_new_format_without_waiting_for_a_tick() throws Exception {
    NodeTiming rareTicks = new NodeTiming(1_000, 1_000, 300_000, 600_000);
    try (TestCluster cluster = new TestCluster(folder, 1, rareTicks, NodeSnapshots.DEFAULT)) {
      cluster.startAll();
      try (HttpCaller client = cluster.client(cluster.awaitLeader())) {
        String session = client.call("POST", "/v1/sessions", null).body();

        assertEquals(Formats.NEWEST, Json.parse(session).number("format"), session);
        assertEquals(Formats.NEWEST, format(cluster, 1));
      }
    }
  }

  private static int format(TestCluster cluster, int node) throws Exception {
    return Formats.parse(cluster.state(node).version()).orElseThrow().current();
  }
}
