package io.mq.node.raft;

import java.util.OptionalLong;

/**
 * Brings back a node whose disk has lost durable data ("Protocol-Aware Recovery for Consensus-Based
 * Storage", FAST 2018; lessons 16 and 17).
 *
 * <p>Such a node may have forgotten entries it acknowledged, which may be committed, a vote it
 * gave, and the term it had reached. Until it is repaired
 *
 * <ul>
 *   <li>it does not vote, pre-vote or campaign;
 *   <li>it accepts entries and snapshots like any follower but marks its replies as {@link
 *       Message.Repairing}. The leader does not count it for commits, reads or its own quorum, and
 *       forgets what it knew about the node's log.
 * </ul>
 *
 * <p>On the first such reply after the node's start, the leader appends an entry, the barrier. When
 * the barrier is committed without counting the node, and the node has durably stored the log up to
 * the barrier, the leader sends {@link Message.Repaired}.
 *
 * <p><b>Why this is safe.</b> Until then the node looks to all others like one that has crashed, so
 * that Raft's own proof applies. Let T be the leader's term and B the barrier. B was appended after
 * the damaged node had started, and so after everything that it can have forgotten.
 *
 * <ul>
 *   <li><i>Forgotten entries.</i> The leader of T has all entries of earlier terms that are or can
 *       be committed (leader completeness), and entries that the node acknowledged in T came from
 *       this leader. All of them precede B in the leader's log, and so in the repaired node's log.
 *   <li><i>A later term.</i> If a leader of a later term had been elected before B was appended, a
 *       majority would have left T, and no majority without this node could have committed B.
 *   <li><i>A forgotten vote in a term F after T.</i> The candidate requested it before B was
 *       appended, so it lacks B, and in F it accepts nothing from T. But the winner of F must have
 *       B, which is committed. That candidate cannot win, and a second vote in F does no harm.
 *   <li><i>A forgotten vote in T or before.</i> The node's last entry is now of term T. A candidate
 *       of T cannot have such an entry, so its log is behind and it gets no second vote.
 * </ul>
 *
 * <p>The disk records that the node is under repair, since otherwise a crash would make it look
 * undamaged; see {@link Restored#repair()} and {@link Output#repaired()}.
 */
final class Repair {

  private OptionalLong id;

  Repair(OptionalLong id) {
    this.id = id;
  }

  /** Ends the repair of a new disk that votes in the first election of a cluster. */
  void cancel() {
    id = OptionalLong.empty();
  }

  /** Returns true if this node may have forgotten entries or votes. */
  boolean isUnderWay() {
    return id.isPresent();
  }

  /** Marks a reply to a leader if this node is under repair. */
  Message mark(Message.AppendReply reply) {
    return id.isPresent() ? new Message.Repairing(id.getAsLong(), reply) : reply;
  }

  /** Ends the repair if the message belongs to it. Returns true if it did. */
  boolean end(Message.Repaired message) {
    if (!id.equals(OptionalLong.of(message.repair()))) {
      return false;
    }
    id = OptionalLong.empty();
    return true;
  }
}
