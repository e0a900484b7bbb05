package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.system.Obstacle;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In each status, n1 leads. */
class ReplicasTest {

  private final Replicas replicas = new Replicas();

  private static SystemStatus applied(long... counts) {
    return new SystemStatus(
        IntStream.range(0, counts.length)
            .mapToObj(
                i ->
                    new NodeStatus(
                        new NodeId(i + 1),
                        NodeHealth.Condition.UP,
                        Optional.of(
                            new NodeStatus.State(
                                i == 0 ? "LEADER" : "FOLLOWER",
                                1,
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
