package io.mq.node.server.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.StopVerdict;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumGateTest {

  private static final StopVerdict N1_IS_DOWN =
      new StopVerdict.QuorumAtRisk(List.of(new NodeId(1)));

  private final List<String> log = new ArrayList<>();
  private final QuorumGate gate = new QuorumGate(600_000, log::add);

  @Test
  void a_node_that_the_quorum_needs_stays_until_the_missing_one_is_back() {
    assertFalse(gate.opens(N1_IS_DOWN, 0));
    assertFalse(gate.opens(N1_IS_DOWN, 300_000));
    assertTrue(gate.opens(new StopVerdict.Safe(), 300_200));
    assertEquals(List.of("stopping would cost the quorum; waiting up to 600 s for [n1]"), log);
  }

  @Test
  void it_stops_in_order_before_the_kubelet_would_kill_it() {
    assertTrue(gate.opens(N1_IS_DOWN, 600_000));
  }

  @Test
  void it_outlasts_an_election_but_not_a_cluster_without_a_leader() {
    assertFalse(gate.opens(N1_IS_DOWN, 100_000));
    assertFalse(gate.opens(new StopVerdict.NoLeader(), 101_000));
    assertFalse(gate.opens(new StopVerdict.Unknown("late"), 103_000));
    assertTrue(gate.opens(new StopVerdict.NoLeader(), 100_000 + QuorumGate.LEADERLESS_MILLIS));
  }

  @Test
  void a_cluster_of_one_or_two_has_nothing_to_wait_for() {
    assertTrue(gate.opens(new StopVerdict.QuorumAtRisk(List.of()), 0));
  }
}
