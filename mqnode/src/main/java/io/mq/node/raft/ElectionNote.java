package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;

/** What a node has decided in an election, and why. It is only for the node's log. */
public sealed interface ElectionNote {

  /** Returns a line for the log, whose subject is the node. */
  default String describe() {
    return switch (this) {
      case LeaderDisconnected(NodeId leader) -> "lost the connection to leader " + leader;
      case LeaderSilent(NodeId leader, long millis) ->
          "has not heard from leader " + leader + " for " + millis + "ms";
      case NoMajority(Term term, boolean isPreVote, List<NodeId> granted) ->
          "has no majority for "
              + term
              + " yet: "
              + (granted.isEmpty()
                  ? "no " + votes(isPreVote) + " from others"
                  : votes(isPreVote) + " only from " + names(granted));
      case Asked(Term term, boolean isPreVote) -> "asks for " + votes(isPreVote) + " for " + term;
      case Ordered(Optional<NodeId> leader) ->
          "starts an election at the request of "
              + (leader.isPresent() ? "leader " + leader.get() : "an operator");
      case Answered(NodeId candidate, Term term, boolean isPreVote, Optional<Refusal> refusal) ->
          (refusal.isEmpty() ? "grants " : "refuses ")
              + candidate
              + (isPreVote ? " a pre-vote for " : " its vote for ")
              + term
              + ": "
              + (refusal.isEmpty()
                  ? candidate + "'s log is up to date"
                  : refusal.get().describe(candidate));
      case Won(Term term, List<NodeId> granted) ->
          "wins "
              + term
              + " with its own vote"
              + (granted.isEmpty() ? "" : granted.size() == 1 ? " and that of " : " and those of ")
              + names(granted);
    };
  }

  /** The link to the leader broke, so an election follows at once. */
  record LeaderDisconnected(NodeId leader) implements ElectionNote {}

  /** The election timeout expired without a message from the leader. */
  record LeaderSilent(NodeId leader, long millis) implements ElectionNote {}

  /** The election timeout expired before a majority had granted its votes or pre-votes. */
  record NoMajority(Term term, boolean isPreVote, List<NodeId> granted) implements ElectionNote {}

  /** This node has sent its requests for votes or pre-votes. */
  record Asked(Term term, boolean isPreVote) implements ElectionNote {}

  /**
   * This node skips the pre-vote, because it was told to start an election.
   *
   * @param leader the one that transfers its leadership; empty for an operator
   */
  record Ordered(Optional<NodeId> leader) implements ElectionNote {}

  /** This node has answered a request for a vote or pre-vote. It granted it without a refusal. */
  record Answered(NodeId candidate, Term term, boolean isPreVote, Optional<Refusal> refusal)
      implements ElectionNote {}

  /**
   * This node has become the leader.
   *
   * @param granted the other nodes that voted for it
   */
  record Won(Term term, List<NodeId> granted) implements ElectionNote {}

  /** Why a node does not grant a vote or pre-vote. */
  sealed interface Refusal {

    /** Returns the reason, in which "it" is the node that refuses. */
    default String describe(NodeId candidate) {
      return switch (this) {
        case OldTerm(Term own) -> "its own term is already " + own;
        case Leads() -> "it is the leader";
        case HearsLeader(NodeId leader) -> "it still hears leader " + leader;
        case MayNotVote() -> "its disk is new or under repair";
        case VotedFor(NodeId other) -> "it has voted for " + other;
        case VotedForItself() -> "it has voted for itself";
        case LogBehind(Term term, LogIndex index, Term ownTerm, LogIndex ownIndex) ->
            "%s's log is behind (entry %s of %s, against its own %s of %s)"
                .formatted(candidate, index, term, ownIndex, ownTerm);
      };
    }

    record OldTerm(Term own) implements Refusal {}

    record Leads() implements Refusal {}

    record HearsLeader(NodeId leader) implements Refusal {}

    record MayNotVote() implements Refusal {}

    record VotedFor(NodeId other) implements Refusal {}

    record VotedForItself() implements Refusal {}

    /** The candidate's last entry is older than that of this node (Raft §5.4.1). */
    record LogBehind(Term term, LogIndex index, Term ownTerm, LogIndex ownIndex)
        implements Refusal {}
  }

  private static String votes(boolean isPreVote) {
    return isPreVote ? "pre-votes" : "votes";
  }

  private static String names(List<NodeId> nodes) {
    return String.join(", ", nodes.stream().map(NodeId::toString).toList());
  }
}
