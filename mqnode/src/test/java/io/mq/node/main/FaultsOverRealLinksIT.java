package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.wire.AdminState;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Injects faults into running nodes. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FaultsOverRealLinksIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};
  private static final int DELAY_MILLIS = 150;

  @TempDir private Path folder;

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
  @Tag("soak")
  @Tag("idle")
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

  private TestCluster started() throws Exception {
    TestCluster cluster = new TestCluster(folder, 3);
    cluster.startAll();
    return cluster;
  }

  private static void add(TestCluster cluster, int number, String fault) throws Exception {
    try (HttpCaller admin = cluster.admin(number)) {
      String body = "{\"faults\":[" + fault.replace('\'', '"') + "]}";
      HttpResponse<String> answer = admin.call("PUT", "/admin/faults", body, TOKEN);
      assertEquals(200, answer.statusCode(), answer.body());
    }
  }

  /** On a busy machine any single put may be slow. */
  private static long fastestPutMillis(HttpCaller client) throws Exception {
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long begin = System.nanoTime();
      client.call("PUT", "/message", "{\"topic\":\"t\",\"message\":\"x\"}");
      fastest = Math.min(fastest, System.nanoTime() - begin);
    }
    return TimeUnit.NANOSECONDS.toMillis(fastest);
  }
}
