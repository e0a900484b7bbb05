package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftCore;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.identity.Standing;
import io.mq.node.storage.Divergence;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Notices that this replica's queues differ from those of its peers, like etcd's corruption check.
 *
 * <p>The queues keep their hash up to date, so a digest costs nothing, whatever their size. A
 * replica notes one after the first entry in each second of log time, which is the same entry on
 * all replicas, and one at its latest entry, which is the same when the cluster is idle. Once a
 * second it sends its latest digests to all members. Only digests of the same index are compared,
 * and each replica judges only itself, so a leader is treated like any other:
 *
 * <ul>
 *   <li>It is <i>outvoted</i> if a quorum agrees on another digest. That is final.
 *   <li>It is <i>disputed</i> if a voter has another digest and no quorum confirms its own, as with
 *       two voters. Either of them may be right. That ends when a quorum confirms this digest or a
 *       later one: a missing voter has returned, or a person has removed the other.
 * </ul>
 */
final class StateComparison {

  private static final int PERIOD_MILLIS = 1_000;

  /** How many periods the other voters have to settle a difference before it is a dispute. */
  private static final int GRACE_PERIODS = 5;

  /** A difference that no quorum has settled yet. */
  private record Difference(long index, NodeId peer, long sinceTick) {}

  private final NodeId self;
  private final RaftCore core;
  private final Standing standing;
  private final ReplicaEnvironment environment;
  private final int periodTicks;
  private final TreeMap<Long, Long> own = new TreeMap<>();
  private final Map<NodeId, SortedMap<Long, Long>> reports = new TreeMap<>();
  private final SortedSet<NodeId> receivers = new TreeSet<>();
  private Optional<Difference> unsettled = Optional.empty();
  private Optional<Divergence> divergence;
  private long confirmedIndex;
  private long period;
  private long reportTick;
  private boolean hasTicked;

  /**
   * Creates the state for a replica that has just started.
   *
   * @param timeMillis the log time of its snapshot
   */
  StateComparison(
      NodeId self,
      RaftCore core,
      Standing standing,
      ReplicaEnvironment environment,
      int tickMillis,
      long timeMillis) {
    this.self = self;
    this.core = core;
    this.standing = standing;
    this.environment = environment;
    this.periodTicks = Math.max(1, PERIOD_MILLIS / tickMillis);
    this.period = timeMillis / PERIOD_MILLIS;
    this.divergence = environment.divergence();
  }

  /** Returns why this replica must not serve, if so. */
  Optional<Divergence> divergence() {
    return divergence;
  }

  /**
   * Returns true while the queues differ from those of other nodes. They may be the only copy of
   * some messages, so no snapshot is taken or accepted, which would replace files, and none is
   * sent.
   */
  boolean hasDiverged() {
    return divergence.isPresent();
  }

  /** Returns the answer to an operator's request that a diverged replica does not carry out. */
  <T> AdminOutcome<T> refusal() {
    return AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, divergence.orElseThrow().text());
  }

  boolean isOutvoted() {
    return divergence.isPresent() && divergence.get().isOutvoted();
  }

  /** Stops this replica for good, because its whole cluster must give way to another founding. */
  void displace(LogIndex applied, String reason) {
    if (!isOutvoted()) {
      record(Optional.of(new Divergence(applied.value(), Divergence.Kind.DISPLACED, reason)));
    }
  }

  /** Reports to a peer that has connected, and forgets its reports: it may have another disk. */
  void connected(NodeId peer) {
    receivers.add(peer);
    reports.remove(peer);
    reportTick = 0;
  }

  /** Must be called after each entry. */
  void applied(LogIndex index, long timeMillis, QueueState queues) {
    if (timeMillis / PERIOD_MILLIS != period) {
      period = timeMillis / PERIOD_MILLIS;
      note(index, queues);
    }
  }

  /** Forgets the digests of the state that a snapshot has replaced. */
  void restored(long timeMillis) {
    period = timeMillis / PERIOD_MILLIS;
    own.clear();
    unsettled = Optional.empty();
  }

  private void note(LogIndex index, QueueState queues) {
    own.put(index.value(), queues.stateHash());
    if (own.size() > DigestReport.MAX_DIGESTS) {
      own.pollFirstEntry();
    }
  }

  void received(NodeId from, DigestReport report, long tick) {
    if (standing.hears(from) && core.configuration().isMember(from)) {
      reports.put(from, report.digests());
      judge(tick);
    }
  }

  void tick(long tick, LogIndex applied, QueueState queues) {
    if (!hasTicked) {
      hasTicked = true;
      divergence.map(ReplicaEvent.Diverged::new).ifPresent(environment::observe);
    }
    if (tick < reportTick || applied.equals(LogIndex.ZERO) || isOutvoted()) {
      return;
    }
    reportTick = tick + periodTicks;
    note(applied, queues);
    Configuration members = core.configuration();
    reports.keySet().removeIf(peer -> !members.isMember(peer) || !standing.hears(peer));
    // A directory that has not joined counts for nothing, and so does its digest.
    if (standing.hasJoined()) {
      DigestReport report = new DigestReport(own);
      receivers.stream()
          .filter(members::isMember)
          .forEach(peer -> environment.send(peer, report.encode()));
    }
    judge(tick);
  }

  private void judge(long tick) {
    if (isOutvoted()) {
      return;
    }
    Configuration members = core.configuration();
    Optional<Difference> difference = Optional.empty();
    // From the newest digest back to the last that a quorum has confirmed.
    for (long index : own.tailMap(confirmedIndex, false).descendingKeySet()) {
      if (members.quorum().has(agreeWith(self, index))) {
        confirmedIndex = index;
        break;
      }
      for (NodeId peer : dissenters(index)) {
        Predicate<NodeId> others = agreeWith(peer, index);
        if (members.quorum().has(others)) {
          record(Optional.of(outvoted(index, members.members().stream().filter(others).toList())));
          return;
        }
        difference = Optional.of(new Difference(index, peer, tick));
      }
    }
    unsettled = unsettled.filter(older -> older.index() > confirmedIndex);
    if (unsettled.isEmpty() && members.isVoter(self)) {
      unsettled = difference;
    }
    if (divergence.isEmpty()) {
      unsettled
          .filter(open -> tick - open.sinceTick() >= (long) GRACE_PERIODS * periodTicks)
          .ifPresent(open -> record(Optional.of(disputed(open))));
    } else if (confirmedIndex >= divergence.get().index()) {
      record(Optional.empty());
    }
  }

  /** Returns the voters that have reported another digest for an index. */
  private List<NodeId> dissenters(long index) {
    return reports.keySet().stream()
        .filter(peer -> core.configuration().isVoter(peer) && reports.get(peer).containsKey(index))
        .filter(agreeWith(self, index).negate())
        .toList();
  }

  private Predicate<NodeId> agreeWith(NodeId node, long index) {
    Long digest = digest(node, index);
    return other -> digest.equals(digest(other, index));
  }

  /** Returns null if the digest is unknown. */
  private Long digest(NodeId node, long index) {
    SortedMap<Long, Long> digests = node.equals(self) ? own : reports.get(node);
    return digests == null ? null : digests.get(index);
  }

  private void record(Optional<Divergence> finding) {
    divergence = finding;
    environment.record(finding);
    if (finding.isPresent()) {
      environment.observe(new ReplicaEvent.Diverged(finding.get()));
    } else {
      environment.note("a majority has the same queues as this node; serving again");
    }
  }

  private Divergence outvoted(long index, List<NodeId> majority) {
    String names = majority.stream().map(NodeId::toString).collect(Collectors.joining(" "));
    return new Divergence(
        index,
        Divergence.Kind.OUTVOTED,
        differs(index, names)
            + ", a majority, so it does not serve or vote, and keeps its data; stop it, save its"
            + " messages with mqnode backup FILE DIR, and replace it with mqctl node rejoin "
            + self);
  }

  private Divergence disputed(Difference difference) {
    return new Divergence(
        difference.index(),
        Divergence.Kind.DISPUTED,
        differs(difference.index(), difference.peer().toString())
            + ", and no majority agrees with either, so it does not serve, and keeps its data;"
            + " start or upgrade the other voters, or save the messages of each node with mqnode"
            + " backup FILE DIR and replace the wrong one with mqctl node rejoin");
  }

  private String differs(long index, String others) {
    return "the queues of " + self + " at entry " + index + " differ from those of " + others;
  }
}
