package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoublePredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metrics and probes of running nodes. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MonitoringIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};
  private static final String AGE = "mq_topic_oldest_message_age_seconds{topic=\"t\"}";

  @TempDir private Path folder;

  @Test
  void the_probes_follow_a_cluster_from_its_start_through_a_restart() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.start(1);
      assertEquals("200 ok\n", call(cluster, 1, "GET", "/livez"));
      assertEquals(
          "503 NO_LEADER: this node is not connected to a leader\n",
          call(cluster, 1, "GET", "/readyz"));
      assertEquals("503 ", call(cluster, 1, "HEAD", "/readyz"));
      assertTrue(call(cluster, 1, "GET", "/safe-to-stop").startsWith("503 NO_LEADER"));

      cluster.start(2);
      cluster.start(3);
      int leader = cluster.awaitLeader();
      int follower = leader % 3 + 1;
      int stopped = follower % 3 + 1;
      awaitProbe(cluster, follower, "/safe-to-stop", "200 ok");

      cluster.stop(stopped);
      String atRisk =
          "503 QUORUM_AT_RISK: the other voters are no quorum without this one; down, behind or"
              + " under repair: n"
              + stopped;
      awaitProbe(cluster, leader, "/safe-to-stop", atRisk);
      awaitProbe(cluster, follower, "/safe-to-stop", atRisk);
      call(cluster, leader, "PUT", "/v1/topics/t");
      String lag = "mq_follower_lag_entries{follower=\"n" + stopped + "\"}";
      awaitMetric(cluster, leader, lag, entries -> entries >= 1);
      assertEquals(0, metrics(cluster, leader).get("mq_spare_voters"));

      cluster.start(stopped);
      awaitProbe(cluster, stopped, "/readyz", "200 ok");
      assertEquals(1, metrics(cluster, stopped).get("mq_topics"));
      awaitProbe(cluster, follower, "/safe-to-stop", "200 ok");
    }
  }

  @Test
  void a_node_that_is_no_voter_is_not_ready_and_may_stop() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.startJoining(2);

      assertTrue(call(cluster, 2, "GET", "/readyz").startsWith("503 NOT_VOTER"));
      assertEquals("200 ok\n", call(cluster, 2, "GET", "/safe-to-stop"));
    }
  }

  @Test
  void requests_and_topics_show_in_the_metrics() throws Exception {
    try (TestCluster cluster = single();
        HttpCaller client = cluster.client(1)) {
      client.call("PUT", "/v1/topics/t", null);
      client.call("POST", "/v1/topics/t/messages", "one");
      client.call("POST", "/v1/topics/t/messages", "two");
      client.call("POST", "/v1/topics/missing/messages", "three");
      client.call("POST", "/v1/topics/t/messages/lease?waitMillis=1000&leaseMillis=600000", null);
      client.call("GET", "/v1/no/such/route", null);
      client.call("GET", "/?Action=GetQueueUrl", null);

      Map<String, Double> metrics = metrics(cluster, 1);

      String requests =
          "mq_request_duration_seconds_count{method=\"POST\",route=\"/v1/topics/{topic}/messages";
      assertEquals(3, metrics.get(requests + "\",waits=\"false\"}"));
      assertEquals(1, metrics.get(requests + "/lease\",waits=\"true\"}"));
      assertEquals(1, metrics.get("mq_refusals_total{code=\"TOPIC_UNKNOWN\"}"));
      assertEquals(1, metrics.get("mq_refusals_total{code=\"NOT_FOUND\"}"));
      assertEquals(1, metrics.get("mq_refusals_total{code=\"MissingRequiredParameterException\"}"));
      assertEquals(0, metrics.get("mq_refusals_total{code=\"BUSY\"}"));
      assertEquals(0, metrics.get("mq_unknown_outcomes_total{code=\"OUTCOME_UNKNOWN\"}"));
      assertEquals(2, metrics.get("mq_topic_messages{topic=\"t\"}"));
      assertEquals(1, metrics.get("mq_topic_leased_messages{topic=\"t\"}"));
      assertEquals(6, metrics.get("mq_topic_bytes{topic=\"t\"}"));
      assertEquals(1, metrics.get("mq_elections_total"));
      assertEquals(1, metrics.get("mq_leader_changes_total"));
      assertTrue(metrics.get("mq_fsync_duration_seconds_count") >= 4);
      assertTrue(metrics.get("mq_disk_used_bytes") > 0);
      assertFalse(metrics.keySet().toString().matches(".*(missing|such).*"), "labels of a client");
    }
  }

  @Test
  void the_age_of_a_message_survives_a_snapshot_and_a_restart() throws Exception {
    try (TestCluster cluster = single()) {
      call(cluster, 1, "PUT", "/v1/topics/t");
      assertEquals(0, metrics(cluster, 1).get(AGE));
      try (HttpCaller client = cluster.client(1);
          HttpCaller admin = cluster.admin(1)) {
        client.call("POST", "/v1/topics/t/messages", "old");
        awaitMetric(cluster, 1, AGE, seconds -> seconds >= 0.5);
        client.call("POST", "/v1/topics/t/messages", "new");
        assertEquals(200, admin.call("POST", "/admin/snapshot", "", TOKEN).statusCode());
      }
      cluster.stopAll();

      // Log time begins at the put of "new" again, and the message is only on the disk.
      cluster.start(1);
      double age = awaitMetric(cluster, 1, AGE, _ -> true);
      assertTrue(age >= 0.5, age + " s");

      cluster.awaitLeader();
      call(cluster, 1, "DELETE", "/v1/topics/t/messages");
      assertEquals(0, metrics(cluster, 1).get(AGE));
    }
  }

  @Test
  void only_the_deepest_topics_have_series_and_their_names_stay_text() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.monitor = new MonitorOptions(true, 1, Optional.empty(), false);
      cluster.start(1);
      cluster.awaitLeader();
      call(cluster, 1, "PUT", "/v1/topics/empty");
      try (HttpCaller client = cluster.client(1)) {
        client.call("PUT", "/topic", "{\"topic\":\"a\\\"} 7 \\\\ü\"}");
        client.call("PUT", "/message", "{\"topic\":\"a\\\"} 7 \\\\ü\",\"message\":\"m\"}");
      }

      Map<String, Double> metrics = metrics(cluster, 1);

      assertEquals(1, metrics.get("mq_topic_messages{topic=\"a\\\"} 7 \\\\ü\"}"));
      assertEquals(6, metrics.keySet().stream().filter(key -> key.contains("topic=")).count());
      assertEquals(2, metrics.get("mq_topics"));
      assertEquals(1, metrics.get("mq_topics_omitted"));
    }
  }

  @Test
  void a_full_disk_shows_in_the_metrics_and_leaves_the_node_alive() throws Exception {
    try (TestCluster cluster = single();
        HttpCaller admin = cluster.admin(1)) {
      admin.call("PUT", "/admin/faults", "{\"faults\":[{\"effect\":\"full-disk\"}]}", TOKEN);

      Map<String, Double> metrics = metrics(cluster, 1);

      assertEquals(0, metrics.get("mq_disk_free_bytes"));
      assertEquals(64 << 20, metrics.get("mq_disk_min_free_bytes"));
      assertEquals(1, metrics.get("mq_live"));
    }
  }

  @Test
  void damage_and_scrubbing_are_counted() throws Exception {
    try (TestCluster cluster = single()) {
      cluster.stopAll();
      Files.delete(cluster.data(1).resolve("identity"));

      cluster.start(1);

      awaitMetric(cluster, 1, "mq_damage_repaired_total", count -> count == 1);
      assertEquals(1, metrics(cluster, 1).get("mq_damage_found_total"));
      awaitMetric(cluster, 1, "mq_scrub_passes_total", passes -> passes >= 1);
      awaitMetric(cluster, 1, "mq_scrubbed_bytes_total", bytes -> bytes > 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false, true", "true, false, false", "true, true, true"})
  void with_users_the_metrics_port_names_topics_only_on_request(
      boolean hasUsers, boolean hasPublicTopics, boolean isNamed) throws Exception {
    int port = TestCluster.freePort();
    try (TestCluster cluster = new TestCluster(folder, 1);
        HttpCaller anyone = new HttpCaller(port)) {
      cluster.monitor =
          new MonitorOptions(
              true, 1, Optional.of(MonitorOptions.parseAddress("" + port)), hasPublicTopics);
      if (hasUsers) {
        cluster.useUsers(Files.writeString(folder.resolve("users.yaml"), "users: []"));
      }
      cluster.start(1);
      cluster.awaitLeader();
      try (HttpCaller admin = cluster.client(1)) {
        assertEquals(201, admin.call("PUT", "/v1/topics/payroll", null, TOKEN).statusCode());
        waitFor("the topic's series")
            .until(() -> admin.call("GET", "/metrics", null, TOKEN).body().contains("payroll"));
      }

      // A scrape leaves out all figures of topics if the node is too busy to collect them.
      String metrics =
          waitFor("the number of topics")
              .until(
                  () -> anyone.answer("GET", "/metrics", null), it -> it.contains("\nmq_topics "));

      assertEquals(isNamed, metrics.contains("payroll"), metrics);
      assertTrue(metrics.contains("\nmq_topics 1.0\n"), metrics);
    }
  }

  @Test
  void the_metrics_port_serves_metrics_and_probes_and_nothing_else() throws Exception {
    int port = TestCluster.freePort();
    try (TestCluster cluster = new TestCluster(folder, 2);
        HttpCaller monitor = new HttpCaller(port)) {
      cluster.monitor =
          new MonitorOptions(true, 1, Optional.of(MonitorOptions.parseAddress("" + port)), false);
      cluster.start(1);

      assertTrue(monitor.answer("GET", "/metrics", null).contains("\nmq_has_leader 0.0\n"));
      assertEquals("200 ok\n", monitor.answer("GET", "/livez", null));
      assertEquals(404, monitor.call("GET", "/v1/topics", null).statusCode());

      String taken = assertThrows(IOException.class, () -> cluster.start(2)).getMessage();
      assertTrue(taken.startsWith("cannot listen on 127.0.0.1:" + port), taken);
      cluster.stop(1);
      cluster.start(2); // Both nodes have released their ports.
    }
  }

  @Test
  void without_metrics_the_probes_remain() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      cluster.monitor = new MonitorOptions(false, 1, Optional.empty(), false);
      cluster.start(1);

      assertTrue(call(cluster, 1, "GET", "/metrics").startsWith("404 "));
      assertEquals("200 ok\n", call(cluster, 1, "GET", "/livez"));
    }
  }

  @Test
  void a_follower_whose_question_gets_no_answer_does_not_call_itself_safe() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int follower = cluster.awaitLeader() % 3 + 1;
      awaitProbe(cluster, follower, "/safe-to-stop", "200 ok");
      try (HttpCaller admin = cluster.admin(follower)) {
        String drop = "{\"faults\":[{\"effect\":\"drop\",\"direction\":\"out\"}]}";
        assertEquals(200, admin.call("PUT", "/admin/faults", drop, TOKEN).statusCode());
      }

      assertTrue(call(cluster, follower, "GET", "/safe-to-stop").startsWith("503 UNKNOWN"));
    }
  }

  private TestCluster single() throws Exception {
    TestCluster cluster = new TestCluster(folder, 1);
    cluster.start(1);
    cluster.awaitLeader();
    awaitProbe(cluster, 1, "/readyz", "200 ok");
    return cluster;
  }

  private static String call(TestCluster cluster, int node, String method, String path)
      throws Exception {
    try (HttpCaller client = cluster.client(node)) {
      return client.answer(method, path, null);
    }
  }

  private static void awaitProbe(TestCluster cluster, int node, String path, String answer) {
    waitFor(path).until(() -> call(cluster, node, "GET", path), (answer + "\n")::equals);
  }

  private static double awaitMetric(
      TestCluster cluster, int node, String series, DoublePredicate condition) {
    return waitFor(series)
        .until(
            () -> metrics(cluster, node),
            all -> all.containsKey(series) && condition.test(all.get(series)))
        .get(series);
  }

  /** Returns the values by name and labels. */
  private static Map<String, Double> metrics(TestCluster cluster, int node) throws Exception {
    try (HttpCaller client = cluster.client(node)) {
      return client
          .call("GET", "/metrics", null)
          .body()
          .lines()
          .filter(line -> !line.startsWith("#"))
          .collect(
              Collectors.toMap(
                  line -> line.substring(0, line.lastIndexOf(' ')),
                  line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
    }
  }
}
