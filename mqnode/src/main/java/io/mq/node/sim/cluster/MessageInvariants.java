package io.mq.node.sim.cluster;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Message;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that messages are true when they are sent. */
final class MessageInvariants {

  /** Allowance for message headers and for a single entry above the limit. */
  private static final int MAX_ENVELOPE_BYTES = 1 << 10;

  private final int nodeCount;

  /** The vote of each node in each term, unless a damaged disk has lost it. */
  private final Map<Long, Map<NodeId, NodeId>> votes = new TreeMap<>();

  /** The voters of each candidate in each term. */
  private final Map<Long, Map<NodeId, SortedSet<NodeId>>> voters = new TreeMap<>();

  /** The newest read round sent to each node in each term. */
  private final Map<Long, long[]> rounds = new TreeMap<>();

  MessageInvariants(int nodeCount) {
    this.nodeCount = nodeCount;
  }

  void sending(SimNode node, NodeId to, ByteBuffer bytes) {
    MessageType type = MessageCodec.typeOf(bytes).orElse(null);
    isBounded(node, bytes);
    if (MessageType.APPEND.equals(type)) {
      long[] told = roundsOf(MessageCodec.termOf(bytes));
      told[to.number()] = Math.max(told[to.number()], MessageCodec.roundOf(bytes));
    } else if (MessageType.VOTE_REPLY.equals(type) || MessageType.APPEND_REPLY.equals(type)) {
      answering(node, to, decode(bytes));
    }
  }

  /** Messages have a limited size (lesson 23). */
  private static void isBounded(SimNode node, ByteBuffer bytes) {
    check(
        bytes.remaining() <= SimCluster.MAX_APPEND_BYTES + MAX_ENVELOPE_BYTES,
        "messages have a limited size (lesson 23)",
        () -> node.id() + " sends " + bytes.remaining() + " bytes");
  }

  private long[] roundsOf(Term term) {
    return rounds.computeIfAbsent(term.value(), _ -> new long[nodeCount + 1]);
  }

  private Map<NodeId, NodeId> votesIn(long term) {
    return votes.computeIfAbsent(term, _ -> new TreeMap<>());
  }

  private SortedSet<NodeId> votersFor(long term, NodeId candidate) {
    return voters
        .computeIfAbsent(term, _ -> new TreeMap<>())
        .computeIfAbsent(candidate, _ -> new TreeSet<>());
  }

  /** Forgets the votes of a node whose disk is damaged. */
  void damaged(SimNode node) {
    votes.values().forEach(given -> given.remove(node.id()));
  }

  private void answering(SimNode node, NodeId to, Message answer) {
    switch (answer) {
      case Message.VoteReply(Term term, boolean granted) when granted -> voting(node, to, term);
      case Message.AppendAccepted(Term term, LogIndex match, long round) -> {
        accepting(node, term, match);
        checkRound(node, term, round);
      }
      case Message.AppendRejected rejected -> checkRound(node, rejected.term(), rejected.round());
      case Message.VoteReply _,
          Message.PreVoteRequest _,
          Message.PreVoteReply _,
          Message.VoteRequest _,
          Message.AppendRequest _,
          Message.Repairing _,
          Message.Repaired _,
          Message.TimeoutNow _ -> {}
    }
  }

  private void voting(SimNode node, NodeId candidate, Term term) {
    undamaged(node, "votes");
    NodeId before = votesIn(term.value()).put(node.id(), candidate);
    votersFor(term.value(), candidate).add(node.id());
    check(
        before == null || before.equals(candidate),
        "one vote per term",
        () -> node.id() + " voted for " + before + " and " + candidate + " in " + term);
    HardState durable = node.contents().inLine().hardState();
    check(
        durable.term().isAfter(term)
            || (durable.term().equals(term) && durable.vote().equals(Optional.of(candidate))),
        "votes are durable before they are sent",
        () -> node.id() + " votes for " + candidate + " in " + term + "; durable: " + durable);
  }

  private static void undamaged(SimNode node, String does) {
    check(
        !node.isSwapped() || node.isReadmitted(),
        "a node without its disk does not vote or acknowledge (lesson 26)",
        () -> node.id() + " " + does);
    check(
        !node.isDamaged() || !node.replica().core().status().repairing(),
        "a node with a damaged disk does not vote or acknowledge",
        () -> node.id() + " " + does);
  }

  private static void accepting(SimNode node, Term term, LogIndex match) {
    undamaged(node, "acknowledges");
    LogMirror durable = node.contents().inLine();
    LogMirror written = node.written();
    // Entries acknowledged in an earlier term may have been replaced. This is safe: the leader of
    // that term cannot commit any more, since a majority has entered a later one.
    boolean isOld = term.isBefore(written.hardState().term());
    check(
        isOld
            || (match.value() <= durable.lastIndex()
                && (durable.isCoveredBySnapshot(match.value())
                    || durable.agreesWith(written, match.value()))),
        "acknowledged entries are durable",
        () -> node.id() + " acknowledges " + match + "; durable: " + durable);
    check(
        !node.contents().term().isBefore(term),
        "a term is durable before a reply in it",
        () -> node.id() + " replies in " + term + "; durable: " + durable);
  }

  /** A reply confirms only read rounds that the node has received (lesson 3). */
  private void checkRound(SimNode node, Term term, long round) {
    check(
        round <= roundsOf(term)[node.id().number()],
        "replies confirm only received read rounds",
        () -> node.id() + " confirms round " + round + " in " + term);
  }

  /** Checks that a new leader has a majority of votes, and that its own is durable. */
  void elected(SimNode node, long term) {
    SortedSet<NodeId> granted = votersFor(term, node.id());
    HardState own = node.contents().inLine().hardState();
    if (own.term().value() == term && own.vote().equals(Optional.of(node.id()))) {
      granted.add(node.id());
    }
    Configuration members = node.replica().core().configuration();
    check(
        Invariants.isMajority(members, granted),
        "a leader has the votes of a majority",
        () ->
            node.id() + " leads term " + term + " with the votes of " + granted + " of " + members);
  }

  private static Message decode(ByteBuffer bytes) {
    try {
      return MessageCodec.decode(bytes);
    } catch (MessageCodec.UnreadableException e) {
      throw new InvariantViolation("sent messages can be decoded", e.getMessage());
    }
  }
}
