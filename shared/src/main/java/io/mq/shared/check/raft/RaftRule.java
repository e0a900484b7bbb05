package io.mq.shared.check.raft;

/**
 * The guarantees of the Raft paper that can be checked on the states of nodes. Saved runs contain
 * these names, so they must not change.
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
  MAJORITY_OF_VOTES,
  /** Nodes have the same committed entries. Only mqnode reports their hashes. */
  LOG_MATCHING
}
