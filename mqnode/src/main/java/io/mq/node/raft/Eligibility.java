package io.mq.node.raft;

import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;

/**
 * Says which members count. In the Raft paper all do, because none ever loses its disk; that is
 * {@link #ALL}, and the core can be read with it in mind. A real node has stricter answers.
 */
public interface Eligibility {

  /** Every member has always had its disk. */
  Eligibility ALL = new Eligibility() {};

  /** Returns true if a message from {@code peer} may have any effect. */
  default boolean hears(NodeId peer) {
    return true;
  }

  /**
   * Returns true if this node may vote for a candidate, or itself, with such a log.
   *
   * @param isWhole false while this node is under repair
   */
  default boolean mayVote(boolean isWhole, Term candidateLastTerm) {
    return isWhole;
  }

  /** Returns true if this node's disk is new, and has had nothing to forget. */
  default boolean isBlank() {
    return false;
  }

  /** Returns the payload of the entry with which this node begins its term as leader. */
  default ByteBuffer leaderEntry() {
    return ByteBuffer.allocate(0);
  }

  /** Notes that this node has voted. */
  default void voted() {}

  /** Notes a message from the leader. */
  default void follows(NodeId leader) {}

  /** Notes that a leader has ended the repair of this node. */
  default void repaired() {}
}
