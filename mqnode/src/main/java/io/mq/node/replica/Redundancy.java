package io.mq.node.replica;

import io.mq.node.raft.Quorum;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** A leader's view of the members that can help to commit now, and of how many it can spare. */
public final class Redundancy {

  private final RaftStatus leader;
  private final Optional<LogIndex> required;

  /** Evaluates the status of a leader. */
  public Redundancy(ReplicaStatus leader) {
    this.leader = leader.raft();
    this.required = leader.catchUp().required();
  }

  /** Returns true if a member is connected, caught up and not under repair. */
  public boolean isHealthy(NodeId member) {
    return member.equals(leader.self())
        || leader.followers().stream()
            .anyMatch(follower -> follower.node().equals(member) && isHealthy(follower));
  }

  /** A follower whose connection has closed still counts as active, but is probed from then on. */
  private boolean isHealthy(FollowerStatus follower) {
    return follower.active()
        && follower.isReplicating()
        && !follower.repairing()
        && required.filter(index -> !follower.matchIndex().isBefore(index)).isPresent();
  }

  /** Returns how many healthy voters may fail, whichever they are; negative if too few are left. */
  public long spareVoters() {
    Quorum quorum = leader.configuration().quorum();
    long spare = spareAmong(quorum.incoming());
    return quorum.outgoing().isEmpty() ? spare : Math.min(spare, spareAmong(quorum.outgoing()));
  }

  private long spareAmong(SortedSet<NodeId> voters) {
    return voters.stream().filter(this::isHealthy).count() - (voters.size() / 2 + 1);
  }

  /** Returns true if the cluster can do without a node. */
  boolean canSpare(NodeId node) {
    return !leader.configuration().isVoter(node)
        || leader.configuration().quorum().has(voter -> !voter.equals(node) && isHealthy(voter));
  }

  /** Returns the voters other than {@code node} that are not healthy. */
  List<NodeId> missingBesides(NodeId node) {
    return leader.configuration().members().stream()
        .filter(member -> leader.configuration().isVoter(member))
        .filter(voter -> !voter.equals(node) && !isHealthy(voter))
        .toList();
  }
}
