package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The role of a replica, with the state that belongs to it. */
sealed interface Role {

  RaftStatus.RoleName name();

  final class Follower implements Role {
    Optional<NodeId> leader;
    long heardAtTick;

    /** False once the link to the leader breaks; this node may then vote for others at once. */
    boolean leaderReachable = true;

    Follower(Optional<NodeId> leader, long nowTick) {
      this.leader = leader;
      this.heardAtTick = nowTick;
    }

    @Override
    public RaftStatus.RoleName name() {
      return RaftStatus.RoleName.FOLLOWER;
    }
  }

  /**
   * Asks whether an election could be won. Knows no leader (lesson 5).
   *
   * @param votes votes from an earlier candidacy in this term, which still count: slow disks answer
   *     late
   */
  record PreCandidate(Ballot ballot, Optional<Ballot> votes) implements Role {
    @Override
    public RaftStatus.RoleName name() {
      return RaftStatus.RoleName.PRE_CANDIDATE;
    }
  }

  record Candidate(Ballot ballot) implements Role {
    @Override
    public RaftStatus.RoleName name() {
      return RaftStatus.RoleName.CANDIDATE;
    }
  }

  final class Leader implements Role {
    final SortedMap<NodeId, Progress> followers = new TreeMap<>();
    final PendingReads reads = new PendingReads();
    Optional<Transfer> transfer = Optional.empty();
    long uncommittedBytes;

    /** Index of the last committed configuration that needs no further steps. */
    Optional<LogIndex> settledConfiguration = Optional.empty();

    long heartbeatAtTick;

    @Override
    public RaftStatus.RoleName name() {
      return RaftStatus.RoleName.LEADER;
    }
  }

  /** The replies in one election. */
  record Ballot(TreeSet<NodeId> granted, TreeSet<NodeId> refused) {
    Ballot() {
      this(new TreeSet<>(), new TreeSet<>());
    }

    void add(NodeId from, boolean yes) {
      (yes ? granted : refused).add(from);
    }

    boolean hasVoteOf(NodeId node) {
      return granted.contains(node) || refused.contains(node);
    }
  }

  /** A leadership transfer in progress (Raft thesis §3.10). */
  record Transfer(NodeId target, long deadlineTick) {}

  /**
   * Reads that wait for a quorum to confirm the leader. A read that arrives during a round of
   * heartbeats waits for the next round: only replies to messages sent after its arrival confirm it
   * (lesson 3).
   */
  final class PendingReads {

    /** A read that {@code round} confirms. */
    record Asked(long readId, LogIndex index, long round) {}

    private final List<Long> waiting = new ArrayList<>();
    private final ArrayDeque<Asked> asked = new ArrayDeque<>();
    private long round;
    private long confirmedRound;

    /** Returns the newest round, which every append request carries. */
    long round() {
      return round;
    }

    boolean isEmpty() {
      return waiting.isEmpty() && asked.isEmpty();
    }

    /** Returns true until the newest round is confirmed, even if no read is left in it. */
    boolean hasOpenRound() {
      return confirmedRound < round;
    }

    boolean roundMayStart() {
      return !waiting.isEmpty() && !hasOpenRound();
    }

    void add(long readId) {
      waiting.add(readId);
    }

    /** Starts a round for the waiting reads; also replaces a round whose replies are overdue. */
    void startRound(LogIndex commitIndex) {
      round++;
      waiting.forEach(readId -> asked.add(new Asked(readId, commitIndex, round)));
      waiting.clear();
    }

    /** Notes that a quorum has answered {@code round}. Returns the reads confirmed by that. */
    List<Asked> confirmed(long round) {
      confirmedRound = Math.max(confirmedRound, Math.min(round, this.round));
      List<Asked> settled = new ArrayList<>();
      while (!asked.isEmpty() && asked.peek().round <= confirmedRound) {
        settled.add(asked.poll());
      }
      return settled;
    }

    /** Removes and returns all reads in order of arrival. */
    List<Long> drain() {
      List<Long> all = new ArrayList<>();
      asked.forEach(read -> all.add(read.readId));
      all.addAll(waiting);
      asked.clear();
      waiting.clear();
      return all;
    }
  }
}
