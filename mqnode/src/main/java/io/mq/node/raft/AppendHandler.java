package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;

/** The follower's side of log replication (Raft §5.3). */
record AppendHandler(ReplicaState state) {

  /**
   * Rejects a request of an earlier term, so that the sender learns the later one. The reply has
   * read round 0: the sender may lead the later term by now, and its reads in that term need
   * confirmations of their own (lesson 3).
   */
  void rejectOldTerm(NodeId from, Message.AppendRequest request) {
    state.reply(from, state.repair.mark(rejected(request, state.log.snapshot().index(), 0)));
  }

  /** Handles a request of the current term. */
  void receive(NodeId from, Message.AppendRequest request) {
    LogIndex base = state.log.snapshot().index();
    boolean coveredBySnapshot = request.prevIndex().isBefore(base);
    if (!coveredBySnapshot && !state.log.matches(request.prevIndex(), request.prevTerm())) {
      LogIndex hint = state.log.lastWithTermUpTo(request.prevIndex(), request.prevTerm());
      state.reply(from, state.repair.mark(rejected(request, hint, request.round())));
      return;
    }
    boolean appended = appendMissing(request.entries());
    LogIndex commit = state.rules.followerCommit(request, state.log.lastIndex());
    if (commit.isAfter(state.log.commitIndex())) {
      state.log.commit(commit);
    }
    acknowledge(from, request, appended);
  }

  /** Installs a snapshot, unless the log already contains it (Raft §7). */
  void install(NodeId from, SnapshotPoint snapshot) {
    LogIndex index = snapshot.index();
    if (index.isAfter(state.log.commitIndex())) {
      Optional<Term> termInLog =
          state.log.knowsTermAt(index) ? Optional.of(state.log.termAt(index)) : Optional.empty();
      if (state.rules.snapshotIsContained(termInLog, snapshot.term())) {
        state.log.commit(index);
      } else {
        state.restart(snapshot);
        // The reply waits for this write, and so until the log on disk names the snapshot. Before
        // that, the loss of the snapshot's file could not be detected.
        state.out.hardStateChanged();
      }
    }
    Message accepted = state.repair.mark(new Message.AppendAccepted(state.term(), index, 0));
    if (state.rules.acknowledgementWaits(index, state.durability.durableIndex())) {
      state.out.sendAfterPersist(from, accepted);
    } else {
      state.reply(from, accepted);
    }
  }

  /** Returns true if an entry was appended. */
  private boolean appendMissing(List<Entry> entries) {
    boolean appended = false;
    for (Entry entry : entries) {
      LogIndex index = entry.index();
      if (index.isBefore(state.log.firstIndex())) {
        continue;
      }
      if (!index.isAfter(state.log.lastIndex())) {
        if (!state.rules.conflicts(state.log.termAt(index), entry.term())) {
          continue;
        }
        state.truncate(index);
      }
      state.append(entry);
      appended = true;
    }
    return appended;
  }

  /** Acknowledges only entries that the request covered and that are durable (lesson 19). */
  private void acknowledge(NodeId from, Message.AppendRequest request, boolean appended) {
    LogIndex match = state.rules.acknowledged(request, state.log.lastIndex());
    if (!state.rules.acknowledgementWaits(match, state.durability.durableIndex())) {
      state.reply(from, accepted(request, match));
    } else if (!appended) {
      // Answer heartbeats and repeated probes at once, for what is durable already: a slow disk
      // must not look like a lost link, and reads wait for this reply.
      state.reply(from, accepted(request, state.durability.durableIndex()));
    } else {
      state.out.sendAfterPersist(from, accepted(request, match));
    }
  }

  private Message accepted(Message.AppendRequest request, LogIndex match) {
    return state.repair.mark(new Message.AppendAccepted(state.term(), match, request.round()));
  }

  private Message.AppendRejected rejected(
      Message.AppendRequest request, LogIndex hint, long round) {
    return new Message.AppendRejected(
        state.term(), request.prevIndex(), hint, state.log.termAt(hint), round);
  }
}
