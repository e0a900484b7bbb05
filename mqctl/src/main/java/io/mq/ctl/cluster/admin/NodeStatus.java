package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import java.util.Optional;

/**
 * What a node of any system can tell, whether or not it has an address or an admin API.
 *
 * @param state empty if the node did not answer
 */
public record NodeStatus(NodeId id, Condition condition, Optional<State> state) {

  /**
   * The part of a node in replication. The indexes are -1 if the system does not tell them.
   *
   * @param role such as {@code LEADER}; empty if it is unknown
   * @param hash of the state at {@code appliedIndex}, or null
   */
  public record State(
      String role, long term, long lastIndex, long commitIndex, long appliedIndex, String hash) {

    /** Creates the state of a node that tells nothing about its log. */
    public State(String role, long term) {
      this(role, term, -1, -1, -1, null);
    }
  }

  /** Returns true if the node claims to be the leader. */
  public boolean claimsToLead() {
    return state.filter(known -> known.role().equals("LEADER")).isPresent();
  }

  /** Returns the term, or -1 if it is unknown. */
  public long term() {
    return state.map(State::term).orElse(-1L);
  }
}
