package io.mq.node.sim.cluster;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Replica;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.plan.Counters;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.ElectionSafety;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.check.raft.StateMachineSafety;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Checks the properties of Raft figure 3, of the log and of the queue after every step. It observes
 * what nodes write, force and send, and does not rely on their own status alone.
 */
public final class Invariants {

  /**
   * A committed entry.
   *
   * @param hash of the log up to it
   * @param term in which it was committed
   */
  private record Committed(long hash, long term, long timeMillis) {}

  /** An event is a step of the core, and another one for a batch of client commands. */
  private static final int MAX_PAGES_AT_ONCE = 2;

  private final List<SimNode> nodes;
  private final Counters counters;
  private final long quotaBytes;
  private final ElectionSafety leaders = new ElectionSafety();
  private final StateMachineSafety states = new StateMachineSafety(RaftRule.STATE_MACHINE_SAFETY);

  /** For each term, the hash of the log up to each of its entries, by index. */
  private final Map<Term, TreeMap<Long, Long>> termLogs = new TreeMap<>();

  private final MessageInvariants messages;
  private final MembershipInvariants membership;

  /** By index, from the empty log on. */
  private final List<Committed> history = new ArrayList<>(List.of(new Committed(0, 0, 0)));

  private boolean isLenient;
  private long committed;
  private long newestLogMillis;
  private final long[] seenTerm;
  private final long[] seenCommit;
  private final long[] seenApplied;

  Invariants(List<SimNode> nodes, Configuration firstMembers, Counters counters, long quotaBytes) {
    int nodeCount = nodes.size();
    this.membership = new MembershipInvariants(firstMembers);
    this.nodes = nodes;
    this.counters = counters;
    this.quotaBytes = quotaBytes;
    this.messages = new MessageInvariants(nodeCount);
    this.seenTerm = new long[nodeCount + 1];
    this.seenCommit = new long[nodeCount + 1];
    this.seenApplied = new long[nodeCount + 1];
  }

  /**
   * Lets a run go on although Raft is broken. These checks see every step, so they would end it
   * long before a checker of samples could notice a planted bug.
   */
  public void tolerateBugs() {
    isLenient = true;
  }

  private void check(boolean holds, String invariant, Supplier<String> details) {
    InvariantViolation.check(holds || isLenient, invariant, details);
  }

  /** Returns the hash of the committed log up to {@code index}. */
  long committedHash(long index) {
    check(
        index <= committed,
        "snapshots cover only committed entries",
        () -> index + " is not committed");
    return history.get((int) index).hash();
  }

  /** Returns the log time of the newest committed entry. */
  public long committedLogMillis() {
    return history.getLast().timeMillis();
  }

  /** Returns the latest log time of any node. */
  public long newestLogMillis() {
    return newestLogMillis;
  }

  /**
   * Checks the disk of a node that restarts: it must hold everything that was forced, and may hold
   * the pending batch (lessons 10, 11, 16).
   */
  void recovered(
      SimNode node, LogMirror found, SnapshotPoint snapshot, List<Output.Write> underWay) {
    check(
        !snapshot.index().isBefore(node.contents().snapshot().index()),
        "durable snapshots survive crashes",
        () -> node.id() + " has " + snapshot + "; durable: " + node.contents().snapshot());
    membership.recovered(node, snapshot);
    int index = (int) snapshot.index().value();
    long hash = committedHash(index);
    check(
        snapshot.timeMillis() == history.get(index).timeMillis(),
        "snapshots record the log time (lesson 32)",
        () -> node.id() + " has " + snapshot + "; log time was " + history.get(index).timeMillis());
    LogMirror durable = node.contents().log().inLineWith(snapshot, hash);
    if (!found.equalTo(durable)) {
      LogMirror written = node.contents().log().copy();
      underWay.forEach(written::write);
      LogMirror withBatch = written.inLineWith(snapshot, hash);
      check(
          found.equalTo(withBatch),
          "durable entries and votes survive crashes",
          () -> node.id() + " has " + found + "; durable: " + durable);
    }
    forget(node);
  }

  /** Notes that a node starts with a damaged disk. */
  void damaged(SimNode node) {
    messages.damaged(node);
    forget(node);
  }

  private void forget(SimNode node) {
    int id = node.id().number();
    seenTerm[id] = 0;
    seenCommit[id] = 0;
    seenApplied[id] = 0;
  }

  /** Checks the term and vote of a replica that has just started (lessons 10 and 11). */
  void started(SimNode node) {
    HardState durable = node.contents().inLine().hardState();
    RaftStatus status = node.replica().core().status();
    Term term = node.contents().term();
    Optional<NodeId> vote = durable.term().equals(term) ? durable.vote() : Optional.empty();
    check(
        status.term().equals(term) && status.vote().equals(vote),
        "a node starts with its durable term and vote",
        () -> status.describe() + "; durable: " + node.contents().inLine());
  }

  /** Checks a write before it happens: leaders only append, and committed entries are kept. */
  void writing(SimNode node, Output.Write write) {
    LogMirror log = node.written();
    if (write.entries().isEmpty()) {
      return;
    }
    long index = write.entries().getFirst().index().value();
    check(
        index > log.lastIndex() || node.replica().core().role() != RoleName.LEADER,
        "leaders only append",
        () -> node.id() + " replaces " + index + " of " + log.lastIndex());
    check(
        index > seenCommit[node.id().number()],
        "committed entries are not replaced",
        () -> node.id() + " replaces " + index);
    if (node.knownRole() == RoleName.LEADER) {
      quota(node, write);
    }
  }

  /** Checks written entries against those of other nodes (log matching). */
  void written(SimNode node, Output.Write write) {
    LogMirror log = node.written();
    for (Entry entry : write.entries()) {
      long index = entry.index().value();
      long hash = log.hashAt(index);
      TreeMap<Long, Long> known = termLogs.computeIfAbsent(entry.term(), _ -> new TreeMap<>());
      if (known.isEmpty() || index == known.lastKey() + 1) {
        known.put(index, hash);
      }
      check(
          known.containsKey(index) && known.get(index) == hash,
          "logs with the same entry are equal up to it",
          () -> node.id() + " has a different entry " + entry.describe());
      if (entry.kind() == Entry.Kind.CONFIGURATION) {
        membership.written(node, entry);
      }
    }
  }

  /** Checks a message before it is sent. */
  void sending(SimNode node, NodeId to, ByteBuffer bytes) {
    if (!isLenient) {
      messages.sending(node, to, bytes);
    }
  }

  /** Checks a node after a step. */
  void stepped(SimNode node) {
    int id = node.id().number();
    Replica replica = node.replica();
    long term = replica.core().term().value();
    RoleName role = replica.core().role();
    newestLogMillis = Math.max(newestLogMillis, replica.core().logTimeMillis());
    if (term != seenTerm[id]) {
      check(term > seenTerm[id], "terms do not decrease", () -> node.id() + " is in term " + term);
      check(
          term >= node.contents().inLine().hardState().term().value(),
          "terms do not decrease after a crash",
          () -> node.id() + " is in term " + term + "; durable: " + node.contents().inLine());
      seenTerm[id] = term;
    }
    if (role != node.knownRole()) {
      node.knownRole(role);
      if (role == RoleName.LEADER) {
        elected(node, term);
      }
    }
    long commit = replica.core().commitIndex().value();
    if (commit != seenCommit[id]) {
      committed(node, commit, term, role);
    }
    long applied = replica.appliedIndex().value();
    if (applied != seenApplied[id]) {
      applied(node, applied);
    }
    if (role == RoleName.LEADER) {
      leads(node);
    }
  }

  /** A leader has a working disk (lesson 9) and is a voter. */
  private void leads(SimNode node) {
    check(
        node.process().diskOwesTicks()
            <= RaftSettings.DEFAULT.electionTicksMax()
                + Math.min(node.process().forceTicks(), RaftSettings.DEFAULT.maxForceTicks())
                + 1,
        "a node with a stalled disk does not lead (lesson 9)",
        () ->
            node.id()
                + "'s disk has been stalled for "
                + node.process().diskOwesTicks()
                + " ticks");
    membership.leads(node);
  }

  /** A leader limits its uncommitted entries (lesson 27). */
  private void quota(SimNode node, Output.Write write) {
    if (write.entries().getFirst().kind() != Entry.Kind.COMMAND) {
      return;
    }
    long more = 0;
    for (Entry entry : write.entries()) {
      more += entry.sizeBytes();
    }
    long before = node.written().bytesBehind(node.replica().core().commitIndex().value());
    long after = before + more;
    check(
        before == 0 || after <= quotaBytes,
        "uncommitted entries stay within the limit",
        () -> node.id() + " has " + after + " uncommitted bytes, limit " + quotaBytes);
  }

  private void elected(SimNode node, long term) {
    counters.elections++;
    Optional<Contradiction> rival = leaders.see(RaftState.leading(node.id().toString(), term, 0));
    check(
        rival.isEmpty(),
        "one leader per term",
        () -> rival.orElseThrow().other().node() + " and " + node.id() + " lead in term " + term);
    if (!isLenient) {
      messages.elected(node, term);
    }
    long index = committed;
    while (index > 0 && history.get((int) index).term() >= term) {
      index--;
    }
    long complete = index;
    check(
        complete == 0
            || (node.written().covers(complete)
                && node.written().hashAt(complete) == history.get((int) complete).hash()),
        "a leader has all committed entries",
        () -> node.id() + " leads term " + term + " and lacks " + complete);
  }

  private void committed(SimNode node, long commit, long term, RoleName role) {
    int id = node.id().number();
    long before = seenCommit[id];
    LogMirror log = node.written();
    check(
        commit > before, "the commit index does not decrease", () -> node.id() + " from " + before);
    check(
        log.covers(commit), "only existing entries are committed", () -> node.id() + " " + commit);
    if (commit > committed) {
      onMajority(node, commit);
      for (long index = committed + 1; index <= commit; index++) {
        history.add(new Committed(log.hashAt(index), term, log.timeMillisAt(index)));
      }
      membership.committed(log, committed + 1, commit);
      counters.committedEntries += commit - committed;
      committed = commit;
    }
    check(
        history.get((int) commit).hash() == log.hashAt(commit),
        "all nodes commit the same entries",
        () -> node.id() + " commits a different entry at " + commit);
    check(
        role != RoleName.LEADER || log.termAt(commit) == term,
        "a leader commits with an entry of its own term",
        () -> node.id() + " commits " + log.termAt(commit) + "/" + commit + " in " + term);
    seenCommit[id] = commit;
  }

  /** Committed entries are durable on a majority (lessons 12, 15). */
  private void onMajority(SimNode node, long commit) {
    SortedSet<NodeId> holders = new TreeSet<>();
    for (SimNode other : nodes) {
      // A damaged disk may have had the entry when the node acknowledged it.
      if (other.isDamaged() || other.contents().inLine().agreesWith(node.written(), commit)) {
        holders.add(other.id());
      }
    }
    Configuration members = membership.deciding(node, committed, commit);
    check(
        isMajority(members, holders),
        "committed entries are durable on a majority",
        () -> node.id() + " commits " + commit + ", durable on " + holders + " of " + members);
  }

  /** Returns true if the nodes are a majority of the voters, or of both sets while joint. */
  public static boolean isMajority(Configuration members, SortedSet<NodeId> some) {
    return isMajority(members.voters(), some)
        && (!members.isJoint() || isMajority(members.outgoing(), some));
  }

  private static boolean isMajority(SortedSet<NodeId> voters, SortedSet<NodeId> some) {
    return 2 * voters.stream().filter(some::contains).count() > voters.size();
  }

  /** A follower applies a large backlog in pieces (lesson 28). */
  private void checkPages(SimNode node, long applied) {
    LogMirror log = node.written();
    long before = seenApplied[node.id().number()];
    if (node.knownRole() == RoleName.LEADER || !log.covers(before)) {
      return;
    }
    long bytes = log.bytesBehind(before) - log.bytesBehind(applied);
    check(
        bytes <= MAX_PAGES_AT_ONCE * SimCluster.MAX_APPLY_BYTES,
        "a large backlog is applied in pieces (lesson 28)",
        () -> node.id() + " applies " + bytes + " bytes at once");
  }

  private void applied(SimNode node, long applied) {
    int id = node.id().number();
    checkPages(node, applied);
    check(
        applied > seenApplied[id] && applied <= seenCommit[id],
        "committed entries are applied in order",
        () -> node.id() + " applies " + applied + " after " + seenApplied[id]);
    seenApplied[id] = applied;
    String hash = Long.toHexString(node.replica().queues().stateHash());
    check(
        states.see(RaftState.applying(node.id().toString(), applied, hash, 0)).isEmpty(),
        "replicas have the same state at the same index",
        () -> node.id() + " has a different state at " + applied);
  }
}
