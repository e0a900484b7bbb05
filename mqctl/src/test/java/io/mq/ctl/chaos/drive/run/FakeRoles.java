package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The leader, the term and the progress that the nodes of a {@link FakeSystem} report. */
final class FakeRoles {
  private final Map<NodeId, Long> stuckAt = new HashMap<>();
  private NodeId leader = new NodeId(1);
  private long term = 1;
  private long applied;
  private boolean hasStruck;

  /** More than one, as after split votes. */
  int termsPerElection = 1;

  NodeId leader() {
    return leader;
  }

  boolean hasElected() {
    return term > 1;
  }

  void apply() {
    applied++;
  }

  /** Stops a follower from applying anything until the next election, once in a run. */
  void getStuck(NodeId node) {
    if (!node.equals(leader) && !hasStruck) {
      hasStruck = true;
      stuckAt.put(node, applied);
    }
  }

  /** Elects another leader at once, if the current one is not among a majority. */
  void elect(List<NodeId> majority) {
    if (!majority.contains(leader)) {
      leader = majority.getFirst();
      term += termsPerElection;
      stuckAt.clear();
    }
  }

  NodeStatus.State of(NodeId node) {
    return new NodeStatus.State(
        node.equals(leader) ? "LEADER" : "FOLLOWER",
        term,
        -1,
        -1,
        -1,
        stuckAt.getOrDefault(node, applied),
        null,
        Optional.empty());
  }
}
