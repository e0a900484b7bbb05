package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import org.junit.jupiter.api.Test;

/** Measures the time of puts, which needs an idle machine. */
final class FaultsOverRealLinksSoak extends RealLinksFixture {

  @Test
  void puts_are_fast_again_when_a_delay_is_cleared() throws Exception {
    try (TestCluster cluster = started()) {
      int leader = cluster.awaitLeader();
      add(cluster, leader, "{'effect':'delay','delayMillis':" + DELAY_MILLIS + "}");
      try (HttpCaller client = cluster.client(leader);
          HttpCaller admin = cluster.admin(leader)) {
        assertEquals(201, client.call("PUT", "/topic", "{\"topic\":\"t\"}").statusCode());

        admin.call("DELETE", "/admin/faults", null, TOKEN);

        assertTrue(fastestPutMillis(client) < DELAY_MILLIS);
      }
    }
  }
}
