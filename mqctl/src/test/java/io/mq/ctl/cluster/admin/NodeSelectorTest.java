package io.mq.ctl.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeSelectorTest {

  private static final SplittableRandom RANDOM = new SplittableRandom(1);

  private static ClusterState cluster(int size) {
    List<NodeRecord> nodes =
        IntStream.rangeClosed(1, size)
            .mapToObj(number ->
                new NodeRecord(
                    new NodeId(number),
                    "127.0.0.1",
                    4000 + number,
                    5000 + number,
                    Optional.empty()))
            .toList();
    return new ClusterState("demo", "id", "s", "t", 0, nodes);
  }

  /** Returns nodes that are up. Those in {@code leaders} claim to lead, each in a higher term. */
  private static ClusterHealth health(ClusterState cluster, int... leaders) {
    List<NodeHealth> views = new ArrayList<>();
    for (NodeRecord node : cluster.nodes()) {
      int number = node.id().number();
      int at =
          IntStream.range(0, leaders.length)
              .filter(i -> leaders[i] == number)
              .findFirst()
              .orElse(-1);
      String role = at < 0 ? "FOLLOWER" : "LEADER";
      String json =
          "{\"node\":\"" + node.id() + "\",\"role\":\"" + role + "\",\"term\":" + (5 + at) + "}";
      try {
        views.add(
            new NodeHealth(
                node, Condition.UP, Optional.of(Json.parse(json).as(AdminState.class)), ""));
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
    return new ClusterHealth(views);
  }

  private static String select(int size, int leader, String... words) {
    ClusterState cluster = cluster(size);
    ClusterHealth health = leader == 0 ? health(cluster) : health(cluster, leader);
    List<NodeId> nodes =
        new NodeSelector(
                cluster.nodeIds(),
                () -> SystemStatus.of(health),
                () -> health.requireLeader().id(),
                RANDOM)
            .resolve(List.of(words));
    return String.join(" ", nodes.stream().map(NodeId::toString).toList());
  }

  private static ClusterHealth withoutAnswers(Condition condition) {
    return new ClusterHealth(
        cluster(3).nodes().stream()
            .map(node -> new NodeHealth(node, condition, Optional.empty(), ""))
            .toList());
  }

  @Test
  void a_leader_is_worth_waiting_for_if_nodes_are_slow_but_not_if_they_are_down_or_paused() {
    assertTrue(withoutAnswers(Condition.SILENT).mayElect());
    assertFalse(withoutAnswers(Condition.DOWN).mayElect());
    assertFalse(withoutAnswers(Condition.PAUSED).mayElect());
  }

  @Test
  void returns_nodes_sorted_and_without_duplicates() {
    assertEquals("n1 n4", select(5, 3, "n4", "n1", "n4"));
    assertEquals("n2 n3", select(5, 3, "n3,n2"));
    assertEquals("n3", select(5, 3, "leader"));
    assertEquals("n1 n2 n4 n5", select(5, 3, "followers"));
    assertEquals("n1 n2 n3 n4 n5", select(5, 3, "all", "n2"));
  }

  @Test
  void follower_is_one_node_that_does_not_lead_unless_a_service_has_that_name() {
    assertEquals("n3", select(3, 1, "follower"));
    assertEquals("n2", select(3, 3, "follower"));

    ClusterState cluster = cluster(3);
    NodeSelector withService =
        new NodeSelector(cluster.nodeIds(), () -> SystemStatus.of(health(cluster, 1)), null, RANDOM)
            .withNames(name -> name.replace("follower", "n1"));
    assertEquals(List.of(new NodeId(1)), withService.resolve(List.of("follower")));
  }

  @Test
  void the_minority_is_the_largest_one_and_includes_the_leader() {
    assertEquals("n1 n3", select(5, 3, "minority"));
    assertEquals("n2 n4 n5", select(5, 3, "majority"));
    assertEquals("n2", select(3, 2, "minority"));
    assertEquals("n1", select(4, 1, "minority"));
    assertEquals("n1 n2", select(5, 0, "minority"));
    assertEquals("", select(1, 1, "minority"));
  }

  @Test
  void resolves_ids_without_asking_the_nodes() {
    NodeSelector blind =
        new NodeSelector(
            cluster(3).nodeIds(),
            () -> {
              throw new AssertionError("asked for the status");
            },
            () -> {
              throw new AssertionError("asked for the leader");
            },
            RANDOM);

    assertEquals(List.of(new NodeId(2)), blind.resolve(List.of("n2")));
  }

  @Test
  void random_selects_one_node() {
    assertTrue(List.of("n1", "n2", "n3").contains(select(3, 1, "random")));
  }

  @Test
  void the_leader_has_the_highest_term() {
    assertEquals(new NodeId(1), health(cluster(3), 2, 1).requireLeader().id());
  }

  @Test
  void reports_invalid_words() {
    ClusterException unknown = assertThrows(ClusterException.class, () -> select(3, 1, "n9"));
    assertEquals("there is no node n9, only n1 to n3.", unknown.getMessage());
    assertEquals(ClusterException.Kind.USAGE, unknown.kind());

    ClusterException word = assertThrows(ClusterException.class, () -> select(3, 1, "boss"));
    assertTrue(word.getMessage().endsWith("got \"boss\"."), word.getMessage());

    ClusterException none = assertThrows(ClusterException.class, () -> select(3, 0, "leader"));
    assertEquals("there is no leader.", none.getMessage());
    assertEquals(ClusterException.Kind.UNREACHABLE, none.kind());
  }

  /** Returns a selector of three nodes, of which n3 does not run and n1 may lead. */
  private static NodeSelector withLastNode(Condition condition, int... leaders) {
    ClusterState cluster = cluster(3);
    List<NodeHealth> nodes = new ArrayList<>(health(cluster, leaders).nodes());
    nodes.set(2, new NodeHealth(cluster.nodes().getLast(), condition, Optional.empty(), ""));
    return new NodeSelector(
        cluster.nodeIds(), () -> SystemStatus.of(new ClusterHealth(nodes)), null, RANDOM);
  }

  @Test
  void a_word_picks_a_node_that_the_command_would_change_or_fails() {
    NodeSelector pause =
        withLastNode(Condition.PAUSED, 1).forCommand(state -> state == RunState.RUNNING);

    assertEquals(List.of(new NodeId(2)), pause.resolve(List.of("follower")));
    ClusterException none =
        assertThrows(ClusterException.class, () -> pause.resolve(List.of("follower")));
    assertTrue(none.getMessage().startsWith("\"follower\" matches no further node"));
  }

  @Test
  void a_node_is_brought_back_without_a_leader() {
    for (String word : List.of("follower", "random")) {
      NodeSelector start = withLastNode(Condition.DOWN).forCommand(state -> state == RunState.DOWN);
      assertEquals(List.of(new NodeId(3)), start.resolve(List.of(word)));
    }
  }

  @Test
  void picks_differ_from_each_other_and_from_the_nodes_that_are_named() {
    assertEquals("n4 n5", select(5, 1, "follower", "follower"));
    assertEquals("n4 n5", select(5, 1, "follower", "n5"));
    assertEquals("n1 n2 n3", select(3, 1, "random", "random", "leader"));
  }
}
