package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferTargetTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);

  @Test
  void the_target_is_the_active_voter_with_the_longest_log() {
    assertEquals(
        Optional.of(N3), target(Optional.empty(), follower(N2, 7, true), follower(N3, 8, true)));
  }

  @Test
  void given_equal_logs_then_the_target_is_the_first_voter() {
    assertEquals(
        Optional.of(N2), target(Optional.empty(), follower(N2, 8, true), follower(N3, 8, true)));
  }

  @Test
  void inactive_nodes_and_learners_are_never_the_target() {
    assertEquals(
        Optional.of(N2),
        target(
            Optional.empty(),
            follower(N2, 5, true),
            follower(N3, 8, false),
            follower(N4, 9, true)));
    assertEquals(Optional.empty(), target(Optional.empty(), follower(N3, 8, false)));
  }

  @Test
  void a_node_under_repair_is_never_the_target() {
    FollowerStatus repairing =
        new FollowerStatus(N3, new LogIndex(9), new LogIndex(10), "replicate", 0, true, 0, true);
    assertEquals(Optional.of(N2), target(Optional.empty(), follower(N2, 5, true), repairing));
  }

  @Test
  void a_transfer_in_progress_keeps_its_target() {
    assertEquals(
        Optional.of(N2), target(Optional.of(N2), follower(N2, 7, true), follower(N3, 8, true)));
  }

  private static Optional<NodeId> target(
      Optional<NodeId> handingOver, FollowerStatus... followers) {
    return TransferTarget.of(
        new RaftStatus(
            N1,
            RoleName.LEADER,
            new Term(7),
            Optional.of(N1),
            Optional.of(N1),
            new LogIndex(1),
            new LogIndex(9),
            new Term(7),
            new LogIndex(9),
            new LogIndex(8),
            new LogIndex(8),
            0,
            0,
            0,
            handingOver,
            Configuration.of(List.of(N1, N2, N3)),
            true,
            List.of(followers),
            false));
  }

  private static FollowerStatus follower(NodeId node, long match, boolean active) {
    return new FollowerStatus(
        node, new LogIndex(match), new LogIndex(match + 1), "replicate", 0, active, 0, false);
  }
}
