package io.mq.shared.check.raft;

/**
 * What the Raft paper guarantees, as far as the states of nodes can show it. Runs save the names.
 */
public enum RaftRule {
  /** A term has at most one leader. */
  ELECTION_SAFETY,
  /** A leader has every entry that was committed in an earlier term. */
  LEADER_COMPLETENESS,
  /** Nodes that have applied the same number of entries have the same state. */
  STATE_MACHINE_SAFETY,
  /** The term of a node never falls. */
  RISING_TERMS,
  /** A node does not change its vote within a term. */
  ONE_VOTE_PER_TERM,
  /** The log of a node keeps the entries that the node has committed. */
  DURABLE_COMMITS,
  /** A leader has the votes of a majority. */
  MAJORITY_OF_VOTES
}
