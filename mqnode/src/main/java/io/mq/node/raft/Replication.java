package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The leader's side of log replication (Raft §5.3), reads and leadership transfer. */
final class Replication {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final ReplicaState state;

  Replication(ReplicaState state) {
    this.state = state;
  }

  /** Starts a term as leader by appending an entry of this term (Raft §8). */
  void begin(Role.Leader leader) {
    leader.heartbeatAtTick = state.nowTick;
    leader.uncommittedBytes = state.log.uncommittedBytes();
    followMembers(leader);
    append(leader, Entry.Kind.NO_OP, state.eligibility.leaderEntry());
    sendEntries(leader);
  }

  private void append(Role.Leader leader, Entry.Kind kind, ByteBuffer payload) {
    leader.uncommittedBytes += state.append(kind, payload).sizeBytes();
  }

  /** Appends a configuration, which applies at once, and replicates it. */
  void appendConfiguration(Role.Leader leader, Configuration configuration) {
    append(leader, Entry.Kind.CONFIGURATION, configuration.encode());
    followMembers(leader);
    sendEntries(leader);
  }

  private void followMembers(Role.Leader leader) {
    for (NodeId node : state.configuration().members()) {
      if (!node.equals(state.self)) {
        leader.followers.computeIfAbsent(
            node, _ -> new Progress(state.log.lastIndex().next(), state.nowTick));
      }
    }
  }

  /** Drops followers that are no longer members, after telling them the commit index. */
  void dropRemoved(Role.Leader leader) {
    leader
        .followers
        .entrySet()
        .removeIf(follower -> {
          boolean removed = !state.configuration().isMember(follower.getKey());
          if (removed) {
            sendHeartbeat(leader, follower.getKey(), follower.getValue());
          }
          return removed;
        });
  }

  /** Ends a term as leader and fails its pending reads. */
  void end(Role.Leader leader, Optional<NodeId> successor) {
    for (long readId : leader.reads.drain()) {
      state.out.answer(new Output.ReadAnswer.NotLeader(readId, successor));
    }
  }

  void tick(Role.Leader leader) {
    if (leader.transfer.isPresent() && state.nowTick >= leader.transfer.get().deadlineTick()) {
      leader.transfer = Optional.empty();
    }
    if (state.nowTick - leader.heartbeatAtTick < state.settings.heartbeatTicks()) {
      return;
    }
    leader.heartbeatAtTick = state.nowTick;
    if (!leader.reads.isEmpty() && mayServeReads()) {
      leader.reads.startRound(state.log.commitIndex());
    }
    leader.followers.forEach((node, progress) -> {
      progress.allowProbe();
      if (!sendEntries(leader, node, progress)) {
        sendHeartbeat(leader, node, progress);
      }
    });
    transferIfCaughtUp(leader);
  }

  /** Returns the ticks until the next heartbeat; 1 during a leadership transfer. */
  long ticksUntilDue(Role.Leader leader) {
    return leader.transfer.isPresent()
        ? 1
        : leader.heartbeatAtTick + state.settings.heartbeatTicks() - state.nowTick;
  }

  /** Appends commands from clients. */
  void propose(Role.Leader leader, List<ByteBuffer> payloads) {
    long bytes = 0;
    for (ByteBuffer payload : payloads) {
      bytes += Entry.sizeBytes(payload.remaining());
    }
    boolean overQuota =
        leader.uncommittedBytes > 0
            && leader.uncommittedBytes + bytes > state.settings.maxUncommittedBytes();
    if (overQuota || leader.transfer.isPresent()) {
      state.out.answer(new Output.Proposal.Busy());
      return;
    }
    LogIndex first = state.log.lastIndex().next();
    for (ByteBuffer payload : payloads) {
      append(leader, Entry.Kind.COMMAND, payload);
    }
    state.out.answer(new Output.Proposal.Appended(first, state.term()));
    sendEntries(leader);
  }

  /** Handles a reply of a follower. */
  void receive(Role.Leader leader, NodeId from, Message message) {
    Progress progress = leader.followers.get(from);
    if (progress == null) {
      return;
    }
    switch (message) {
      case Message.AppendAccepted accepted -> accepted(leader, from, progress, accepted);
      case Message.AppendRejected rejected -> rejected(leader, from, progress, rejected);
      case Message.Repairing repairing -> repairing(leader, from, progress, repairing);
      default -> throw new IllegalStateException("not a reply: " + message.describe());
    }
  }

  private void accepted(
      Role.Leader leader, NodeId from, Progress progress, Message.AppendAccepted reply) {
    Check.that(
        !reply.matchIndex().isAfter(state.log.lastIndex()),
        "followers acknowledge only what the leader has",
        reply);
    progress.heard(state.nowTick, reply.round());
    if (progress.isRepairing() && !progress.endRepairBy(reply.matchIndex())) {
      sendEntries(leader, from, progress);
      return;
    }
    if (progress.accepted(reply.matchIndex())) {
      advanceCommit(leader);
      transferIfCaughtUp(leader);
    }
    sendEntries(leader, from, progress);
  }

  /** Retries at the last index that may match. */
  private void rejected(
      Role.Leader leader, NodeId from, Progress progress, Message.AppendRejected reply) {
    progress.heard(state.nowTick, reply.round());
    if (progress.rejected(reply.rejectedIndex(), retryIndex(reply))) {
      sendEntries(leader, from, progress);
    }
  }

  /**
   * Handles a reply of a follower with a damaged disk. It does not count until the follower holds
   * the barrier, an entry appended now that a quorum of others has committed (see {@link Repair}).
   */
  private void repairing(
      Role.Leader leader, NodeId from, Progress progress, Message.Repairing message) {
    if (!watchRepair(leader, progress, message)) {
      return;
    }
    if (progress.hasEnded(message.repair())) {
      state.out.sendNow(from, new Message.Repaired(state.term(), message.repair()));
    }
    progress.heard(state.nowTick, 0);
    switch (message.reply()) {
      case Message.AppendAccepted accepted -> progress.accepted(accepted.matchIndex());
      case Message.AppendRejected rejected ->
          progress.rejected(rejected.rejectedIndex(), retryIndex(rejected));
    }
    if (progress.isRepairing()
        && state.rules.isRepaired(
            progress.matchIndex(), progress.barrier(), state.log.commitIndex())) {
      progress.endRepair();
      state.out.sendNow(from, new Message.Repaired(state.term(), message.repair()));
      advanceCommit(leader);
    }
    sendEntries(leader, from, progress);
  }

  /** Registers a new repair. Returns false if the message must be ignored. */
  private boolean watchRepair(Role.Leader leader, Progress progress, Message.Repairing message) {
    if (progress.isRepair(message.repair())) {
      return true;
    }
    if (progress.hasEnded(message.repair())) {
      return !progress.isRepairing(); // Otherwise it is from before the latest damage.
    }
    if (leader.transfer.isPresent()) {
      return false; // A new entry would delay the transfer; the follower will ask again.
    }
    progress.beginRepair(message.repair(), state.log.lastIndex().next());
    if (message.reply() instanceof Message.AppendRejected rejected) {
      progress.lookFrom(rejected.rejectedIndex().next());
    }
    append(leader, Entry.Kind.NO_OP, NOTHING);
    sendEntries(leader);
    return true;
  }

  /** Returns the next index that may match; one before the first entry leads to a snapshot. */
  private LogIndex retryIndex(Message.AppendRejected reply) {
    if (!state.log.knowsTermAt(reply.hintIndex())) {
      return reply.hintIndex().next();
    }
    LogIndex candidate = state.log.lastWithTermUpTo(reply.hintIndex(), reply.hintTerm());
    return state.log.termAt(candidate).isAfter(reply.hintTerm()) ? candidate : candidate.next();
  }

  /** Resumes replication after a snapshot transfer, successful or not. */
  void snapshotSent(Role.Leader leader, Input.SnapshotSent sent) {
    Progress progress = leader.followers.get(sent.to());
    if (progress != null && progress.awaitsSnapshot()) {
      if (sent.complete()) {
        progress.snapshot(LogIndex.min(sent.index(), state.log.lastIndex()));
        progress.probe();
        sendEntries(leader, sent.to(), progress);
      } else {
        progress.probe();
      }
    }
  }

  /** Counts this node's own entries once they are durable. */
  void persisted(Role.Leader leader) {
    advanceCommit(leader);
  }

  /** Probes a follower again after its link went up or down. */
  void linkChanged(Role.Leader leader, NodeId peer, boolean up) {
    Progress progress = leader.followers.get(peer);
    if (progress == null) {
      return;
    }
    progress.probe();
    if (up) {
      sendEntries(leader, peer, progress);
    }
  }

  /** Starts a linearizable read. */
  void read(Role.Leader leader, long readId) {
    leader.reads.add(readId);
    startReadRound(leader);
  }

  /** Transfers leadership to {@code target} once it has the whole log. */
  void transfer(Role.Leader leader, NodeId target) {
    if (!state.configuration().voters().contains(target)) {
      state.out.answer(new Output.AdminAnswer.Refused(target + " is not a voter"));
    } else if (leader.followers.containsKey(target) && leader.followers.get(target).isRepairing()) {
      state.out.answer(new Output.AdminAnswer.Refused(target + " is repairing its disk"));
    } else if (leader.transfer.isPresent() && !leader.transfer.get().target().equals(target)) {
      state.out.answer(
          new Output.AdminAnswer.Refused(
              "leadership is already being transferred to " + leader.transfer.get().target()));
    } else {
      state.out.answer(new Output.AdminAnswer.Started());
      if (!target.equals(state.self)) {
        long deadline = state.nowTick + state.settings.electionTicksMax();
        leader.transfer = Optional.of(new Role.Transfer(target, deadline));
        transferIfCaughtUp(leader);
      }
    }
  }

  private void transferIfCaughtUp(Role.Leader leader) {
    if (leader.transfer.isPresent()) {
      NodeId target = leader.transfer.get().target();
      Progress progress = leader.followers.get(target);
      if (progress != null && progress.matchIndex().equals(state.log.lastIndex())) {
        state.out.sendNow(target, new Message.TimeoutNow(state.term()));
      }
    }
  }

  private void advanceCommit(Role.Leader leader) {
    LogIndex own = state.rules.ownMatch(state.durability.durableIndex(), state.log.lastIndex());
    LogIndex agreed =
        new LogIndex(
            state
                .quorum()
                .agreed(node ->
                    (node.equals(state.self) ? own : match(leader.followers.get(node))).value()));
    if (agreed.isAfter(state.log.commitIndex())
        && state.rules.mayCommitByCounting(state.log.termAt(agreed), state.term())) {
      leader.uncommittedBytes -= state.log.bytesBetween(state.log.commitIndex(), agreed);
      state.log.commit(agreed);
      startReadRound(leader);
    }
  }

  private LogIndex match(Progress follower) {
    return state.rules.counts(follower.isRepairing()) ? follower.matchIndex() : LogIndex.ZERO;
  }

  private boolean mayServeReads() {
    return state.rules.mayServeReads(state.log.termAt(state.log.commitIndex()), state.term());
  }

  private void startReadRound(Role.Leader leader) {
    if (leader.reads.roundMayStart() && mayServeReads()) {
      leader.reads.startRound(state.log.commitIndex());
      leader.followers.forEach((node, progress) -> sendHeartbeat(leader, node, progress));
      confirmReads(leader);
    }
  }

  /**
   * Answers the reads whose round a quorum has confirmed. Runs after every step, not only after a
   * reply: a new configuration changes the quorum, and the only voter gets no replies.
   */
  void confirmReads(Role.Leader leader) {
    if (!leader.reads.hasOpenRound()) {
      return;
    }
    long confirmed =
        state.rules.confirmedRound(
            state.quorum(),
            node ->
                node.equals(state.self)
                    ? leader.reads.round()
                    : leader.followers.get(node).ackedRound());
    for (Role.PendingReads.Asked read : leader.reads.confirmed(confirmed)) {
      state.out.answer(new Output.ReadAnswer.Ready(read.readId(), read.index()));
    }
    startReadRound(leader);
  }

  private void sendEntries(Role.Leader leader) {
    leader.followers.forEach((node, progress) -> sendEntries(leader, node, progress));
  }

  /** Sends as many missing entries as the limits allow. Returns true if it sent a message. */
  private boolean sendEntries(Role.Leader leader, NodeId node, Progress progress) {
    boolean sent = false;
    while (progress.maySend(state.settings.maxInflightBytes())) {
      LogIndex next = progress.nextIndex();
      if (next.isBefore(state.log.firstIndex())) {
        progress.snapshot(state.log.snapshot().index());
        state.out.sendSnapshot(node);
        break;
      }
      List<Entry> entries =
          state.log.slice(next, state.log.lastIndex(), state.settings.maxAppendBytes());
      if (entries.isEmpty() && !progress.isProbing()) {
        break;
      }
      long bytes = Entry.sizeBytes(entries);
      Message.AppendRequest request = request(leader, next.previous(), entries);
      state.out.sendNow(node, request);
      progress.sent(request.lastIndex(), bytes);
      sent = true;
    }
    return sent;
  }

  private void sendHeartbeat(Role.Leader leader, NodeId node, Progress progress) {
    LogIndex prev = LogIndex.max(progress.nextIndex().previous(), state.log.snapshot().index());
    state.out.sendNow(node, request(leader, prev, List.of()));
  }

  private Message.AppendRequest request(Role.Leader leader, LogIndex prev, List<Entry> entries) {
    return new Message.AppendRequest(
        state.term(),
        prev,
        state.log.termAt(prev),
        entries,
        state.log.commitIndex(),
        leader.reads.round(),
        state.logTimeMillis());
  }
}
