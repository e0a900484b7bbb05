package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.json.Json;
import io.mq.shared.wire.Formats;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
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
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (format(cluster, 3) < Formats.NEWEST && System.nanoTime() - end < 0) {
        Thread.sleep(20);
      }
      assertEquals(Formats.NEWEST, format(cluster, 3));
    }
  }

  private static int format(TestCluster cluster, int node) throws Exception {
    String state =
        cluster
            .admin(node)
            .call("GET", "/admin/state", null, "Authorization", "Bearer token")
            .body();
    return Formats.parse(Json.parse(state).text("version")).orElseThrow().current();
  }
}
