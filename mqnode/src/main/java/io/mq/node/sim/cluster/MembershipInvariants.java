package io.mq.node.sim.cluster;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;
import java.util.Map;
import java.util.TreeMap;

/** Checks membership changes, and the members recorded in snapshots (Raft §6, §7). */
final class MembershipInvariants {

  /** Committed configurations by index. */
  private final TreeMap<Long, Configuration> committed = new TreeMap<>();

  MembershipInvariants(Configuration firstMembers) {
    committed.put(0L, firstMembers);
  }

  /** Checks the members in the snapshot of a node that restarts. */
  void recovered(SimNode node, SnapshotPoint snapshot) {
    if (snapshot.index().isAfter(LogIndex.ZERO)) {
      Configuration members = committed.floorEntry(snapshot.index().value()).getValue();
      check(
          snapshot.configuration().equals(members),
          "snapshots record the members",
          () -> node.id() + " has " + snapshot.configuration() + " instead of " + members);
    }
  }

  /** Checks a configuration that a leader appends. */
  void written(SimNode node, Entry entry) {
    RaftCore core = node.replica().core();
    if (core.role() != RoleName.LEADER || !entry.term().equals(core.term())) {
      return;
    }
    LogMirror log = node.written();
    Map.Entry<Long, Configuration> before = log.configurationAt(entry.index().value() - 1);
    Configuration next = Configuration.decode(entry.payload());
    long commit = core.commitIndex().value();
    check(
        before.getKey() <= commit,
        "one membership change at a time (lesson 31)",
        () -> node.id() + " appends " + entry.describe() + " after " + before);
    check(
        log.termAt(commit) == entry.term().value(),
        "membership changes follow a commit in the leader's term (lesson 1)",
        () -> node.id() + " appends " + entry.describe() + ", commit index " + commit);
    check(
        follows(before.getValue(), next),
        "voters change through a joint configuration (Raft section 6)",
        () -> node.id() + " appends " + next.describe() + " after " + before);
  }

  /** Returns true if one configuration may follow another. */
  private static boolean follows(Configuration before, Configuration next) {
    if (before.isJoint()) {
      return !next.isJoint() && next.voters().equals(before.voters());
    }
    if (!next.isJoint()) {
      return next.voters().equals(before.voters());
    }
    return next.outgoing().equals(before.voters())
        && next.voters().stream()
            .allMatch(node -> before.isVoter(node) || before.learners().contains(node));
  }

  /**
   * Returns the configuration that decided on a commit. When the start of a joint phase is
   * committed, the core appends the next configuration in the same step, so its current one is too
   * new.
   */
  Configuration deciding(SimNode node, long from, long to) {
    Map.Entry<Long, Configuration> newest = node.written().configurationAt(to);
    return newest.getValue().isJoint() && newest.getKey() > from
        ? newest.getValue()
        : node.replica().core().configuration();
  }

  /** A leader steps down once its removal is committed (Raft section 6). */
  void leads(SimNode node) {
    RaftCore core = node.replica().core();
    LogMirror log = node.written();
    long commit = core.commitIndex().value();
    Map.Entry<Long, Configuration> newest = log.configurationAt(log.lastIndex());
    check(
        newest.getKey() > commit
            || newest.getValue().isJoint()
            || newest.getValue().isVoter(node.id())
            || log.termAt(commit) != core.term().value(),
        "a removed leader steps down",
        () -> node.id() + " leads " + newest.getValue());
  }

  /** Notes that a range of the log was committed. */
  void committed(LogMirror log, long from, long to) {
    Map.Entry<Long, Configuration> newest = log.configurationAt(to);
    while (newest != null && newest.getKey() >= from) {
      committed.put(newest.getKey(), newest.getValue());
      newest = log.configurationAt(newest.getKey() - 1);
    }
  }
}
