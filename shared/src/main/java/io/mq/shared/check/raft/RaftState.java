package io.mq.shared.check.raft;

import java.util.Optional;

/**
 * What a node has reported in one answer. A number that it has not reported is {@link #UNKNOWN}.
 * The names of the fields are saved in the folders of runs.
 *
 * @param process equal in two states only if one process of the node has reported both
 * @param askedNanos no field was read before this time
 * @param nanos no field was read after this time
 * @param role in lower case
 * @param vote the node for which it has voted in its term, or {@link #NO_VOTE}
 * @param hash of its state after {@code applied}
 * @param stored whether the node has synced this term, vote and log
 */
public record RaftState(
    String node,
    String process,
    long askedNanos,
    long nanos,
    String role,
    long term,
    long applied,
    long commit,
    long lastIndex,
    long lastTerm,
    Optional<String> vote,
    Optional<String> hash,
    boolean stored) {

  public static final long UNKNOWN = -1;
  public static final String NO_VOTE = "";
  public static final String LEADER = "leader";

  /** Returns a state of which only the leadership is known. */
  public static RaftState leading(String node, long term, long nanos) {
    return announced(node, nanos, LEADER, term, UNKNOWN, Optional.empty());
  }

  /** Returns a state of which only the state machine is known. */
  public static RaftState applying(String node, long applied, String hash, long nanos) {
    return announced(node, nanos, "", UNKNOWN, applied, Optional.of(hash));
  }

  private static RaftState announced(
      String node, long nanos, String role, long term, long applied, Optional<String> hash) {
    Optional<String> vote = Optional.empty();
    return new RaftState(
        node, "", nanos, nanos, role, term, applied, UNKNOWN, UNKNOWN, UNKNOWN, vote, hash, false);
  }

  /** Returns the same state at other times. */
  public RaftState at(long asked, long answered) {
    return new RaftState(
        node, process, asked, answered, role, term, applied, commit, lastIndex, lastTerm, vote,
        hash, stored);
  }

  public boolean leads() {
    return role.equals(LEADER);
  }

  /** Returns true if it has none of the fields of the object {@code raft}. */
  public boolean hasOnlyTerm() {
    return commit == UNKNOWN
        && lastIndex == UNKNOWN
        && lastTerm == UNKNOWN
        && vote.isEmpty()
        && hash.isEmpty()
        && !stored;
  }

  public boolean hasVoted() {
    return !vote.orElse(NO_VOTE).equals(NO_VOTE);
  }

  /** Returns true if this answer was asked for after the other one had come. */
  public boolean isAfter(RaftState other) {
    return askedNanos >= other.nanos;
  }

  public boolean isOfSameProcess(RaftState other) {
    return node.equals(other.node) && process.equals(other.process);
  }

  /** Many libraries report a last index of 0 while a snapshot has replaced their whole log. */
  boolean knowsLog() {
    return lastIndex > 0 || (lastIndex == 0 && commit <= 0 && applied <= 0);
  }

  /**
   * Returns true if its last entry is committed, so that the term of a committed entry is known.
   */
  boolean endsAtCommit() {
    return commit > 0 && commit == lastIndex && lastTerm > 0;
  }

  /** Returns true if its log is too short for the entries that another state calls committed. */
  public boolean isShorterThanCommitOf(RaftState other) {
    return knowsLog() && lastIndex < other.commit;
  }

  /** The terms in a log never fall, so a log that ends in an earlier term cannot have the entry. */
  boolean isOlderThanCommitOf(RaftState other) {
    return other.endsAtCommit() && lastTerm > 0 && lastTerm < other.lastTerm;
  }
}
