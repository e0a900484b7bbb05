package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.os.sidecar.ProgramStatus;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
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
   * @param lastTerm the term of the entry at {@code lastIndex}
   * @param hash of the state at {@code appliedIndex}, or null
   * @param divergence what the node has found, if its state differs from that of others
   */
  public record State(
      String role,
      long term,
      long lastIndex,
      long lastTerm,
      long commitIndex,
      long appliedIndex,
      String hash,
      Optional<String> divergence) {

    /** Creates the state of a node that tells nothing about its log. */
    public State(String role, long term) {
      this(role, term, -1, -1, -1, -1, null, Optional.empty());
    }

    static State of(AdminState state) {
      return new State(
          state.role(),
          state.term(),
          state.lastIndex(),
          state.lastTerm(),
          state.commitIndex(),
          state.appliedIndex(),
          state.stateHash(),
          Optional.ofNullable(state.divergence()));
    }

    static State of(ProgramStatus status) {
      return new State(
          status.role(),
          status.term(),
          -1,
          -1,
          -1,
          status.appliedIndex().orElse(-1L),
          null,
          Optional.empty());
    }
  }

  /** Returns true if the node claims to be the leader. */
  public boolean claimsToLead() {
    return state.filter(known -> known.role().equals("LEADER")).isPresent();
  }

  /** Returns true if the node reports that it asks for votes, or for pre-votes. */
  public boolean isCandidate() {
    return state.filter(known -> known.role().contains("CANDIDATE")).isPresent();
  }

  /** Returns the term, or -1 if it is unknown. */
  public long term() {
    return state.map(State::term).orElse(-1L);
  }

  /** Returns how much the node has applied, or a negative number if it does not tell. */
  public long applied() {
    return state.map(State::appliedIndex).orElse(-1L);
  }
}
