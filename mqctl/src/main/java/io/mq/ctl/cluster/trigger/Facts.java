package io.mq.ctl.cluster.trigger;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The figures of a cluster that conditions can test.
 *
 * @param term the highest term
 * @param commit the highest commit index
 * @param last the last log index of each node that answers
 * @param elections won since the observation began
 */
public record Facts(
    Optional<NodeId> leader, long term, long commit, SortedMap<NodeId, Long> last, long elections) {

  /** Extracts the figures from the status of the nodes. */
  public static Facts of(SystemStatus status, long elections) {
    long term = 0;
    long commit = 0;
    TreeMap<NodeId, Long> last = new TreeMap<>();
    for (NodeStatus node : status.nodes()) {
      Optional<NodeStatus.State> state = node.state();
      if (state.isPresent()) {
        term = Math.max(term, state.get().term());
        commit = Math.max(commit, state.get().commitIndex());
        last.put(node.id(), state.get().lastIndex());
      }
    }
    return new Facts(status.leader().map(NodeStatus::id), term, commit, last, elections);
  }

  /** Returns true if the node answers. */
  boolean isUp(NodeId node) {
    return last.containsKey(node);
  }

  /** Returns how many entries the node lacks; empty if it does not answer. */
  OptionalLong lag(NodeId node) {
    Long own = last.get(node);
    if (own == null) {
      return OptionalLong.empty();
    }
    long longest = last.values().stream().mapToLong(Long::longValue).max().orElse(own);
    return OptionalLong.of(longest - own);
  }

  /** Returns a description such as {@code leader n1, term 3, commit 90, elections 1}. */
  public String describe() {
    StringBuilder text = new StringBuilder();
    text.append(leader.map(node -> "leader " + node).orElse("no leader"));
    text.append(", term ").append(term).append(", commit ").append(commit);
    for (Map.Entry<NodeId, Long> node : last.entrySet()) {
      long behind = lag(node.getKey()).orElse(0);
      if (behind > 0) {
        text.append(", ").append(node.getKey()).append(" behind by ").append(behind);
      }
    }
    return text.append(", elections ").append(elections).toString();
  }
}
