package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An event for the Raft core. */
public sealed interface Input {

  /** A clock tick, see {@link RaftSettings#tickMillis()}. */
  record Tick() implements Input {}

  /** A message from a peer. */
  record Receive(NodeId from, Message message) implements Input {}

  /**
   * Appends commands to the log, all or none. The outcome is in {@link Output#proposal()}.
   *
   * @param payloads encoded commands, at least one
   */
  record Propose(List<ByteBuffer> payloads) implements Input {

    /**
     * Copies the list.
     *
     * @throws IllegalArgumentException if it is empty
     */
    public Propose {
      payloads = List.copyOf(payloads);
      if (payloads.isEmpty()) {
        throw new IllegalArgumentException("a proposal needs at least one command");
      }
    }
  }

  /**
   * Starts a linearizable read (ReadIndex, Raft thesis §6.4). The answer is in {@link
   * Output#reads()} of this or a later step.
   *
   * @param readId chosen by the caller, never reused
   */
  record Read(long readId) implements Input {}

  /**
   * All writes up to and including {@code sequence} are durable.
   *
   * @param sequence from {@link Output.Write#sequence()}
   */
  record Persisted(long sequence) implements Input {}

  /** The connection to {@code peer} is up. */
  record LinkUp(NodeId peer) implements Input {}

  /**
   * The connection to {@code peer} was closed or refused. This is only a hint and may be wrong,
   * late or missing; safety does not depend on it.
   */
  record LinkDown(NodeId peer) implements Input {}

  /**
   * Transfers leadership to {@code target} (Raft thesis §3.10). The answer is in {@link
   * Output#admin()}. Proposals are rejected as busy until the transfer succeeds or times out.
   */
  record TransferLeadership(NodeId target) implements Input {}

  /** Starts an election even if there is a leader. The answer is in {@link Output#admin()}. */
  record StartElection() implements Input {}

  /**
   * Changes the members by joint consensus (Raft §6). {@link Output#admin()} tells whether the
   * change has started, {@link RaftStatus#configuration()} whether it has succeeded.
   *
   * @param voters new set of voters; added ones must be learners that have caught up (lesson 31)
   * @param learners new set of members without a vote
   * @param addresses addresses of the members, opaque to Raft
   * @param maxLagEntries how many entries a learner may lack and still become a voter
   */
  record ChangeMembership(
      SortedSet<NodeId> voters,
      SortedSet<NodeId> learners,
      SortedMap<NodeId, String> addresses,
      long maxLagEntries)
      implements Input {

    /** Copies the collections. */
    public ChangeMembership {
      voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
      learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
      addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }
  }

  /**
   * Removes the log up to {@code upTo}, which a durable snapshot covers. The snapshot may reach
   * further, so that slow followers still find the entries that they lack.
   *
   * @param upTo at most the applied index
   */
  record Compact(LogIndex upTo) implements Input {}

  /**
   * A snapshot transfer requested by {@link Output#sendSnapshot()} has ended.
   *
   * @param index last index that the snapshot covers
   * @param complete true if the follower has received the whole snapshot
   */
  record SnapshotSent(NodeId to, LogIndex index, boolean complete) implements Input {}

  /**
   * A snapshot was received, verified and made durable. {@link Output#restore()} tells whether it
   * replaces this node's state.
   *
   * @param from the leader that sent the snapshot
   * @param term the term in which it was sent
   */
  record InstallSnapshot(NodeId from, Term term, SnapshotPoint snapshot) implements Input {}
}
