package io.mq.node.replica.identity;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.Optional;

/**
 * The decisions on who counts, one method each. Tests override a method to plant a bug and check
 * that the simulator detects it; nodes always run {@link #SOUND}. Stateless.
 */
public class AdmissionRules {

  /** The rules without planted bugs. */
  public static final AdmissionRules SOUND = new AdmissionRules();

  /** A directory that has not joined may replace a lost one (lesson 26). */
  public boolean mayHaveForgotten(boolean hasJoined) {
    return !hasJoined;
  }

  /** An empty directory votes in a first election only when the required founders know it. */
  public boolean mayFound(boolean isKnownToFounders) {
    return isKnownToFounders;
  }

  /** Under a supervisor, an empty directory founds no cluster without an order (lesson 26). */
  public boolean awaitsOrder(Bootstrap bootstrap) {
    return bootstrap == Bootstrap.ORDERED;
  }

  /** Returns why nodes of two foundings ignore each other. */
  public Optional<String> conflict(
      NodeId self,
      Founding.Claim own,
      NodeId peer,
      Founding.Claim ofPeer,
      Founding.Acquaintance acquaintance) {
    return Founding.conflict(self, own, peer, ofPeer, acquaintance);
  }

  /** Of two foundings that both serve, one stops; see {@link Founding#rank}. */
  public boolean yields(long ownRank, long rivalRank) {
    return ownRank != 0 && ownRank < rivalRank;
  }

  /** A peer is a stranger unless it has the directory with which it was met (lesson 26). */
  public boolean isStranger(DirectoryId presented, DirectoryId.Sighting recorded) {
    return !presented.continues(recorded);
  }

  /** After greetings from two starts of a peer, it is asked again which of them still runs. */
  public boolean doubts(long earlierStart, long start) {
    return earlierStart != start;
  }

  /** A directory that lacks a start in which a peer has met it is an old copy. */
  public boolean isOldCopy(DirectoryId own, DirectoryId.Sighting seen) {
    return !own.continues(seen);
  }

  /** So is one that lacks a term or entries that it has acknowledged to a leader. */
  public boolean lacksAcknowledged(Greeting.Testimony leader, Term term, LogIndex lastIndex) {
    return term.isBefore(leader.term())
        || (term.equals(leader.term()) && lastIndex.isBefore(leader.acknowledged()));
  }
}
