package io.mq.node.replica;

import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.shared.id.NodeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Picks the transfer target when the operator named none. */
final class TransferTarget {

  private TransferTarget() {}

  /** Returns the target of the current transfer, or else the active voter with the longest log. */
  static Optional<NodeId> of(RaftStatus leader) {
    return leader.handingOver().or(() -> candidates(leader).findFirst().map(FollowerStatus::node));
  }

  /** Returns the followers that could take over, those with the longest logs first. */
  static Stream<FollowerStatus> candidates(RaftStatus leader) {
    return leader.followers().stream()
        .filter(FollowerStatus::active)
        .filter(follower -> !follower.repairing())
        .filter(follower -> leader.configuration().voters().contains(follower.node()))
        .sorted(
            Comparator.comparing(FollowerStatus::matchIndex)
                .reversed()
                .thenComparing(FollowerStatus::node));
  }
}
