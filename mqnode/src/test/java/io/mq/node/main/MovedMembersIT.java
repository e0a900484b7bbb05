package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.wire.AdminState;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that start at another address than before. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MovedMembersIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};

  @TempDir private Path folder;

  @Test
  void clients_and_peers_follow_a_node_that_moves_away_and_back() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      int moving = cluster.awaitLeader() % 3 + 1;
      int other = moving % 3 + 1;
      NodeAddress first = cluster.address(moving);

      cluster.stop(moving);
      NodeAddress second = cluster.move(moving);
      cluster.start(moving);
      cluster.awaitLog("n" + moving + " has moved to " + second.clientUrl());
      cluster.stop(moving);
      awaitAddress(cluster, other, second); // Although the node is not there to announce it.

      cluster.move(first);
      cluster.start(moving);
      cluster.awaitLog("n" + moving + " has moved to " + first.clientUrl());
      awaitRedirectTo(cluster, other, moving);
    }
  }

  @Test
  void nodes_that_have_all_moved_find_each_other_by_their_files() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.startAll();
      try (HttpCaller client = cluster.client(cluster.awaitLeader())) {
        client.call("PUT", "/topic", "{\"topic\":\"t\"}");
        client.call("PUT", "/message", "{\"topic\":\"t\",\"message\":\"kept\"}");
      }
      cluster.stopAll();
      for (int number = 1; number <= 3; number++) {
        cluster.move(number);
      }

      cluster.startAll();

      awaitRedirectTo(cluster, 1, 2);
      try (HttpCaller client = cluster.client(2)) {
        assertEquals(
            "200 {\"success\":true,\"message\":\"kept\"}",
            client.answer("GET", "/message/t", null));
      }
    }
  }

  @Test
  void a_move_is_followed_but_not_recorded_while_a_member_may_run_an_older_release()
      throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3)) {
      cluster.start(1);
      cluster.start(2);
      cluster.awaitLeader();
      cluster.stop(2);
      NodeAddress moved = cluster.move(2);

      cluster.start(2);

      awaitRedirectTo(cluster, 1, 2);
      String move =
          "{\"move\":[{\"node\":\"n2\",\"clientUrl\":\"%s\",\"peerUrl\":\"%s\"}]}"
              .formatted(moved.clientUrl(), moved.peerUrl());
      try (HttpCaller admin = cluster.admin(2)) {
        String answer = admin.answer("POST", "/admin/members", move, TOKEN);
        assertTrue(answer.contains("NOT_UPGRADED"), answer);
      }
      cluster.start(3);
      cluster.awaitLog("n2 has moved to " + moved.clientUrl());
    }
  }

  @Test
  void a_node_that_cannot_find_a_peer_says_where_it_has_looked() throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 2)) {
      cluster.start(1);

      cluster.awaitLog("n1 cannot reach n2 at " + cluster.address(2).peerUrl());
    }
  }

  private static void awaitAddress(TestCluster cluster, int asked, NodeAddress address) {
    AdminState.Member member =
        new AdminState.Member(
            address.node().toString(), address.clientUrl(), address.peerUrl(), "voter");
    waitFor(member.toString()).until(() -> cluster.state(asked).members().contains(member));
  }

  /** Makes a node the leader, and waits until a follower sends clients to its present address. */
  private static void awaitRedirectTo(TestCluster cluster, int follower, int leader) {
    String expected = cluster.address(leader).clientUrl() + "/message/t";
    try (HttpCaller client = cluster.client(follower)) {
      waitFor("a redirect to " + expected)
          .until(
              () -> {
                int now = cluster.awaitLeader();
                if (now == leader) {
                  return client.call("GET", "/message/t", null).headers().firstValue("Location");
                }
                try (HttpCaller admin = cluster.admin(now)) {
                  admin.call("POST", "/admin/transfer", "{\"target\":\"n" + leader + "\"}", TOKEN);
                }
                return Optional.<String>empty();
              },
              Optional.of(expected)::equals);
    }
  }
}
