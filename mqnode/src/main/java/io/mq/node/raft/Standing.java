package io.mq.node.raft;

import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides who counts. The rule: <b>a member that does not have the storage with which it joined
 * counts for nothing</b> (lesson 26).
 *
 * <p>An empty directory cannot know whether it is new or replaces a lost one, and the peers that
 * know may be down. So it does not wait to be found out: until it has joined, which its disk
 * records, it is treated like a disk that has lost everything. It does not vote, and its
 * acknowledgements do not count. It joins in one of two ways:
 *
 * <ul>
 *   <li><i>A leader repairs it.</i> {@link Repair} shows why that is safe whatever the node has
 *       forgotten, so this does not depend on any peer's memory.
 *   <li><i>It votes in the first election</i>, in which neither it nor the candidate has an entry
 *       from a leader. Only this can go wrong: a majority of empty directories looks like a new
 *       cluster. With {@link Credentials#needsAllFounders}, it therefore votes only when every
 *       other voter has durably recorded its storage. Every founder then knows every other one, and
 *       a single surviving disk prevents a second founding, whether its node is up or not.
 * </ul>
 *
 * <p>Each node also remembers the storage with which it first met a peer, and the latest start of
 * it. A peer that comes with another one, or with an old copy, is a stranger: its messages are
 * ignored. And a node that learns from a peer that it is such a stranger is refused for good.
 */
final class Standing {

  private final ReplicaState state;
  private final Storage storage;
  private final boolean needsAllFounders;
  private final boolean startedNew;
  private boolean hasJoined;
  private Optional<String> refusal = Optional.empty();

  /** The peers that have recorded this storage. */
  private final SortedSet<NodeId> witnesses = new TreeSet<>();

  private final SortedSet<NodeId> strangers = new TreeSet<>();

  Standing(ReplicaState state, Credentials credentials) {
    this.state = state;
    this.storage = credentials.storage();
    this.needsAllFounders = credentials.needsAllFounders();
    this.hasJoined = credentials.hasJoined();
    this.startedNew = !hasJoined || state.term().equals(Term.ZERO);
  }

  boolean hasJoined() {
    return hasJoined;
  }

  /** Returns why this node must never count again, if so. */
  Optional<String> refusal() {
    return refusal;
  }

  /** Returns true if a message from {@code peer} may have any effect. */
  boolean hears(NodeId peer) {
    return refusal.isEmpty() && state.rules.hears(strangers.contains(peer));
  }

  /** Returns true if this node has neither joined nor seen that its cluster has had a leader. */
  boolean isBlank() {
    return !hasJoined && state.log.lastTerm().equals(Term.ZERO);
  }

  /** Returns true if this node may vote for a candidate, or itself, with such a log. */
  boolean mayVote(Term candidateLastTerm) {
    if (refusal.isPresent()) {
      return false;
    }
    return state.rules.mayVote(state.repair.isUnderWay())
        || (isBlank()
            && candidateLastTerm.equals(Term.ZERO)
            && state.configuration().isVoter(state.self)
            && state.rules.mayFound(awaited().isEmpty()));
  }

  /** Returns the voters without which this node takes no part in a first election. */
  List<NodeId> awaited() {
    return state.configuration().voters().stream()
        .filter(node -> needsAllFounders && !node.equals(state.self) && !witnesses.contains(node))
        .toList();
  }

  /** Notes that this node has voted, or was repaired: it counts from now on. */
  void join() {
    if (!hasJoined) {
      hasJoined = true;
      state.repair.cancel();
      state.out.repaired();
    }
  }

  /** Takes note of a peer that has connected. What a stranger says of this node is not believed. */
  void met(Input.Met met) {
    if (met.isStranger()) {
      strangers.add(met.peer());
      witnesses.remove(met.peer());
      return;
    }
    strangers.remove(met.peer());
    met.testimony()
        .ifPresent(
            testimony -> {
              if (refusal.isEmpty()) {
                refusal = objection(testimony).map(text -> sentence(met.peer(), text));
              }
              if (testimony.sighting().id() == storage.id()) {
                witnesses.add(met.peer());
              }
            });
  }

  private Optional<String> objection(Greeting.Testimony testimony) {
    if (testimony.sighting().id() != storage.id()) {
      // An established member stays: the peer may have met only a replacement of this directory.
      return Optional.of("has a different data directory than before").filter(_ -> startedNew);
    }
    boolean lacksEntries =
        !state.repair.isUnderWay()
            && state.rules.lacksAcknowledged(testimony, state.term(), state.log.lastIndex());
    return state.rules.isOldCopy(storage, testimony.sighting()) || lacksEntries
        ? Optional.of("runs on an old copy of its data directory")
        : Optional.empty();
  }

  private String sentence(NodeId peer, String objection) {
    return peer
        + " rejected this node: "
        + state.self
        + " "
        + objection
        + " and may have lost votes and entries; let it rejoin under a new name with mqctl node"
        + " rejoin "
        + state.self;
  }
}
