package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.wire.AdminState;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Injects faults into running nodes. */
final class FaultsOverRealLinksIT extends RealLinksFixture {

  @Test
  void a_put_waits_for_delayed_replies() throws Exception {
    try (TestCluster cluster = started()) {
      int leader = cluster.awaitLeader();
      add(
          cluster,
          leader,
          "{'effect':'delay','delayMillis':"
              + DELAY_MILLIS
              + ",'direction':'in','messages':['append-reply']}");
      try (HttpCaller client = cluster.client(leader);
          HttpCaller admin = cluster.admin(leader)) {
        long begin = System.nanoTime();
        assertEquals(201, client.call("PUT", "/topic", "{\"topic\":\"t\"}").statusCode());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        assertTrue(millis >= DELAY_MILLIS, "took only " + millis + " ms");

        admin.call("DELETE", "/admin/faults", null, TOKEN);
        assertEquals(201, client.call("PUT", "/topic", "{\"topic\":\"u\"}").statusCode());
      }
    }
  }

  @Test
  void a_leader_whose_appends_are_dropped_is_replaced() throws Exception {
    try (TestCluster cluster = TestCluster.withTimeouts(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();

      add(cluster, leader, "{'effect':'drop','direction':'out','messages':['append']}");

      cluster.awaitSuccessorOf(leader);
    }
  }

  @Test
  void links_recover_when_the_lease_of_a_reset_fault_expires() throws Exception {
    try (TestCluster cluster = started()) {
      int leader = cluster.awaitLeader();

      String down = "n. link to n" + leader + " down";
      try (HttpCaller admin = cluster.admin(leader)) {
        // On a busy machine, a lease may expire before any message is sent.
        do {
          add(cluster, leader, "{'effect':'reset','rate':0.5,'leaseMillis':700}");
          waitFor("the lease expires")
              .until(
                  () -> admin.answer("GET", "/admin/faults", null, TOKEN),
                  "200 {\"faults\":[]}"::equals);
        } while (cluster.log.stream().noneMatch(line -> line.matches(down)));
      }

      waitFor("all links are up")
          .until(
              () -> cluster.state(leader).links(),
              links -> links.stream().filter(it -> it.outgoing() && it.incoming()).count() == 2);
      assertTrue(cluster.log.stream().anyMatch(line -> line.contains("fault f1 has expired: ")));
      cluster.awaitLeader();
    }
  }

  @Test
  @Timeout(value = 59, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // Less than the delay.
  void a_slow_fsync_delays_puts_but_not_the_shutdown() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.start(1);
      cluster.awaitLeader();
      add(cluster, 1, "{'effect':'slow-force','delayMillis':" + DELAY_MILLIS + "}");
      try (HttpCaller client = cluster.client(1)) {
        long begin = System.nanoTime();
        assertEquals(201, client.call("PUT", "/topic", "{\"topic\":\"t\"}").statusCode());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        assertTrue(millis >= DELAY_MILLIS, "took only " + millis + " ms");
      }
      add(cluster, 1, "{'effect':'slow-force','delayMillis':60000}");
    }
  }

  @Test
  void a_clock_jump_makes_the_leader_step_down() throws Exception {
    try (TestCluster cluster = TestCluster.withTimeouts(folder, 3)) {
      cluster.startAll();
      AdminState before = cluster.awaitLeader(_ -> true);
      int leader = TestCluster.number(before);

      add(cluster, leader, "{'effect':'clock-jump','jumpMillis':5000}");

      waitFor("another term").until(() -> cluster.state(leader).term() > before.term());
      cluster.awaitLeader();
    }
  }
}
