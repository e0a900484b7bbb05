package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.load.Service;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In each status, n1 leads, unless a test names the roles. */
class ReplicasTest {

  private final Replicas replicas = new Replicas();

  private final Service service = new Service();

  private static SystemStatus roles(String... roles) {
    return new SystemStatus(
        IntStream.range(0, roles.length)
            .mapToObj(i ->
                new NodeStatus(
                    new NodeId(i + 1),
                    NodeHealth.Condition.UP,
                    Optional.of(new NodeStatus.State(roles[i], 1))))
            .toList());
  }

  private void serves(long second, String node, String... kinds) {
    for (String kind : kinds) {
      service.add(node, kind, true, second * 1_000_000_000, second * 1_000_000_000);
    }
  }

  /** Returns what each node has to serve, after faults that began in the tenth second. */
  private String duties(SystemStatus status) {
    return status.nodes().stream()
        .map(it -> replicas.duties(it.id(), status, service, 10_000_000_000L))
        .toList()
        .toString();
  }

  @Test
  void a_node_must_serve_again_what_it_has_served_unless_that_was_for_its_old_role() {
    replicas.see(roles("LEADER", "FOLLOWER", "FOLLOWER"), 0);
    serves(1, "n1", "read", "write");
    serves(1, "n2", "read");
    service.add("n2", "write", false, 1, 2);
    serves(11, "n3", "read");

    assertEquals("[[read, write], [read], []]", duties(roles("LEADER", "FOLLOWER", "FOLLOWER")));
    assertEquals("[[read], [read], []]", duties(roles("FOLLOWER", "LEADER", "FOLLOWER")));
  }

  @Test
  void what_a_node_has_served_while_it_may_have_led_is_no_duty_of_a_follower() {
    serves(1, "n3", "write");
    replicas.see(roles("LEADER", "FOLLOWER", "FOLLOWER"), 2_000_000_000L);
    serves(3, "n1", "write");
    replicas.see(roles("LEADER", "FOLLOWER", "FOLLOWER"), 4_000_000_000L);
    serves(5, "n2", "write");
    replicas.see(roles("FOLLOWER", "LEADER", "FOLLOWER"), 6_000_000_000L);

    assertEquals("[[], [], []]", duties(roles("FOLLOWER", "FOLLOWER", "LEADER")));
  }

  @Test
  void without_a_single_leader_only_what_all_nodes_have_served_is_a_duty() {
    replicas.see(roles("LEADER", "LEADER"), 0);
    serves(1, "n1", "read", "write");
    serves(1, "n2", "read");

    assertEquals("[[read], [read]]", duties(roles("LEADER", "LEADER")));
  }

  private static SystemStatus applied(long... counts) {
    return new SystemStatus(
        IntStream.range(0, counts.length)
            .mapToObj(i ->
                new NodeStatus(
                    new NodeId(i + 1),
                    NodeHealth.Condition.UP,
                    Optional.of(
                        new NodeStatus.State(
                            i == 0 ? "LEADER" : "FOLLOWER",
                            1,
                            -1,
                            -1,
                            -1,
                            counts[i],
                            null,
                            Optional.empty()))))
            .toList());
  }

  @Test
  void a_follower_that_kept_up_must_reach_what_the_leader_had_after_the_faults() {
    replicas.see(applied(5, 5, 5), 0);

    assertEquals(
        Optional.of(
            Obstacle.ofNode("n3", "does not catch up: it has applied 5, and the leader 90")),
        replicas.behind(applied(90, 90, 5)));
    assertEquals(Optional.empty(), replicas.behind(applied(95, 95, 90)));
  }

  @Test
  void a_witness_and_a_node_that_tells_nothing_are_never_behind() {
    replicas.see(applied(5, 0, -1), 0);

    assertEquals(Optional.empty(), replicas.behind(applied(90, 0, -1)));
  }

  @Test
  void a_node_that_counts_from_its_start_only_has_to_keep_counting() {
    replicas.see(applied(50, 50, 50), 0);

    assertEquals(
        List.of(true, true, true, false),
        IntStream.range(0, 4)
            .mapToObj(i -> replicas.behind(applied(90 + i, 90 + i, i)).isPresent())
            .toList());
  }
}
