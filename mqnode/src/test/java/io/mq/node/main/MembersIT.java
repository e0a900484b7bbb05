package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes through the admin API. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MembersIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};

  @TempDir private Path folder;

  @Test
  void a_new_node_can_be_promoted_lead_and_redirect() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      put(cluster, cluster.awaitLeader(), "before");

      cluster.startJoining(4);
      assertEquals("joining", cluster.state(4).membership());
      change(cluster, add(cluster, 4));
      awaitMembership(cluster, 4, "learner");
      change(cluster, "{\"promote\":[\"n4\"]}");
      awaitMembership(cluster, 4, "voter");
      leads(cluster, 4);

      try (HttpCaller atFollower = cluster.client(1)) {
        HttpResponse<String> way = atFollower.call("GET", "/message/t", null);
        assertEquals(307, way.statusCode());
        assertEquals(
            cluster.address(4).clientUrl() + "/message/t",
            way.headers().firstValue("Location").orElseThrow());
      }
      try (HttpCaller atLeader = cluster.client(4)) {
        assertEquals(
            "200 {\"success\":true,\"message\":\"before\"}",
            atLeader.answer("GET", "/message/t", null));
      }
      restartEverybody(cluster);
      awaitMembership(cluster, 4, "voter");
    }
  }

  @Test
  void a_removed_leader_is_replaced_and_knows_it_was_removed() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();

      change(cluster, "{\"remove\":[\"n" + leader + "\"]}");

      awaitMembership(cluster, leader, "removed");
      int next = cluster.awaitSuccessorOf(leader);
      put(cluster, next, "after");
      cluster.stop(leader);
      cluster.start(leader);
      assertEquals("removed", cluster.state(leader).membership());
      cluster.awaitLog("n" + leader + " n" + leader + " was removed from the cluster and can be");
      String again = tryChange(cluster, add(cluster, leader));
      assertTrue(again.contains("has been a member before"), again);
    }
  }

  @Test
  void a_node_that_missed_its_removal_learns_it_from_its_peers() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int gone = leader % 3 + 1;
      cluster.stop(gone);

      change(cluster, "{\"remove\":[\"n" + gone + "\"]}");
      cluster.start(gone);

      cluster.awaitLog(" rejected this node: n" + gone + " was removed from the cluster");
      assertEquals(leader, cluster.awaitLeader());
    }
  }

  @Test
  void a_node_with_a_wiped_disk_is_rejected() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int wiped = cluster.awaitLeader() % 3 + 1;
      cluster.stop(wiped);
      delete(cluster.data(wiped));

      cluster.start(wiped);

      String why = cluster.node(wiped).failure().get();
      assertTrue(why.contains("has a different data directory than before"), why);
      assertTrue(why.endsWith("mqctl node rejoin n" + wiped), why);
      cluster.awaitLeader();
    }
  }

  @Test
  void the_members_in_the_log_override_the_configuration_file() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int gone = leader % 3 + 1;
      change(cluster, "{\"remove\":[\"n" + gone + "\"]}");
      cluster.stop(gone);

      restartEverybody(cluster);

      int next = cluster.awaitLeader();
      assertNotEquals(gone, next);
      String state = state(cluster, next);
      assertTrue(!state.contains("\"node\":\"n" + gone + "\""), state);
    }
  }

  private static void restartEverybody(TestCluster cluster) throws Exception {
    List<Integer> running = cluster.running();
    cluster.stopAll();
    for (int number : running) {
      cluster.start(number);
    }
    cluster.awaitLeader();
  }

  private static void put(TestCluster cluster, int leader, String message) throws Exception {
    try (HttpCaller client = cluster.client(leader)) {
      client.call("PUT", "/topic", "{\"topic\":\"t\"}");
      assertEquals(
          "201 {\"success\":true}",
          client.answer("PUT", "/message", "{\"topic\":\"t\",\"message\":\"" + message + "\"}"));
    }
  }

  private static String add(TestCluster cluster, int number) {
    NodeAddress address = cluster.address(number);
    return "{\"add\":[{\"node\":\"n"
        + number
        + "\",\"clientUrl\":\""
        + address.clientUrl()
        + "\",\"peerUrl\":\""
        + address.peerUrl()
        + "\"}]}";
  }

  /** Retries while the leader responds CHANGE_TOO_EARLY. */
  private static void change(TestCluster cluster, String body) {
    String answer =
        waitFor(body).until(() -> tryChange(cluster, body), it -> !it.contains("CHANGE_TOO_EARLY"));
    assertTrue(answer.startsWith("200 "), answer);
  }

  private static String tryChange(TestCluster cluster, String body) throws Exception {
    try (HttpCaller admin = cluster.admin(cluster.awaitLeader())) {
      return admin.answer("POST", "/admin/members", body, TOKEN);
    }
  }

  private static void leads(TestCluster cluster, int number) throws Exception {
    try (HttpCaller admin = cluster.admin(cluster.awaitLeader())) {
      String body = "{\"target\":\"n" + number + "\"}";
      assertEquals("202 " + body, admin.answer("POST", "/admin/transfer", body, TOKEN));
    }
    cluster.awaitLeader(leader -> TestCluster.number(leader) == number);
    waitFor("n1 follows it").until(() -> ("n" + number).equals(cluster.state(1).leader()));
  }

  private static String state(TestCluster cluster, int number) throws Exception {
    try (HttpCaller admin = cluster.admin(number)) {
      return admin.call("GET", "/admin/state", null, TOKEN).body();
    }
  }

  private static void awaitMembership(TestCluster cluster, int number, String expected) {
    waitFor("n" + number).until(() -> cluster.state(number).membership(), expected::equals);
  }

  private static void delete(Path directory) throws Exception {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
