package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Output.Envelope;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the properties of Raft figure 3 on all nodes after every step. */
final class Invariants {

  /** The latest log time received by each node from the leader of each term. */
  private final Map<NodeId, Map<Term, Long>> toldMillis = new TreeMap<>();

  private final SortedMap<Term, NodeId> leaders = new TreeMap<>();
  private final SortedMap<LogIndex, Entry> committed = new TreeMap<>();
  private final SortedMap<String, NodeId> votes = new TreeMap<>();
  private final SortedMap<NodeId, Integer> checkedApplied = new TreeMap<>();
  private LogIndex checkedDurable = LogIndex.ZERO;

  /** Returns the highest commit index of any node so far. */
  LogIndex highestCommit() {
    return committed.isEmpty() ? LogIndex.ZERO : committed.lastKey();
  }

  /** Checks that a node votes once per term, even across crashes. */
  void sent(NodeId from, Envelope envelope) {
    if (envelope.message() instanceof Message.VoteReply(Term term, boolean granted) && granted) {
      NodeId before = votes.putIfAbsent(from + " " + term, envelope.to());
      assertTrue(
          before == null || before.equals(envelope.to()),
          () -> from + " voted for " + before + " and " + envelope.to() + " in " + term);
    }
  }

  /** Notes a crash, after which the node applies the log from the start. */
  void crashed(NodeId node) {
    checkedApplied.remove(node);
    toldMillis.remove(node);
  }

  /** Checks a node after a step. */
  void stepped(TestNode node, RaftStatus before, Output output, Collection<TestNode> all) {
    if (output.restore().isPresent()) {
      checkedApplied.remove(node.id);
    }
    RaftStatus now = node.core().status();
    assertTrue(!now.term().isBefore(before.term()), () -> node.id + " went back in term");
    assertTrue(!now.commitIndex().isBefore(before.commitIndex()), () -> node.id + " uncommitted");
    // A follower adopts its leader's time. A leader's log time never runs backwards.
    if (now.role() == RaftStatus.RoleName.LEADER) {
      assertTrue(
          now.logTimeMillis() >= before.logTimeMillis(), () -> node.id + " went back in log time");
      List<Entry> log = node.core().entriesFrom(LogIndex.ZERO);
      assertTrue(
          log.isEmpty() || now.logTimeMillis() >= log.getLast().timeMillis(),
          () -> node.id + " is behind its log in log time");
    }
    if (now.role() == RaftStatus.RoleName.LEADER) {
      NodeId known = leaders.computeIfAbsent(now.term(), _ -> node.id);
      assertEquals(known, node.id, () -> "two leaders in " + now.term());
      if (before.role() != RaftStatus.RoleName.LEADER) {
        checkLeaderCompleteness(node);
      }
    }
    // Entries are applied in pages, so the members may have changed by the time that one is.
    for (Entry entry : node.core().entriesFrom(checkedDurable.next())) {
      if (!entry.index().isAfter(now.commitIndex())) {
        checkDurableOnQuorum(entry, before.configuration(), all);
        checkedDurable = entry.index();
      }
    }
    checkApplied(node);
  }

  /** A follower's clock only fills the gaps between messages of its leader (lesson 32). */
  void heard(TestNode node, Message.AppendRequest request) {
    RaftStatus now = node.core().status();
    if (!request.term().equals(now.term())) {
      return;
    }
    long told =
        toldMillis
            .computeIfAbsent(node.id, _ -> new TreeMap<>())
            .merge(now.term(), request.timeMillis(), Math::max);
    if (request.timeMillis() == told) {
      List<Entry> log = node.core().entriesFrom(LogIndex.ZERO);
      long newest = log.isEmpty() ? 0 : log.getLast().timeMillis();
      long snapshot = node.disk().snapshot().timeMillis();
      assertTrue(
          now.logTimeMillis() <= Math.max(told, Math.max(newest, snapshot)),
          () -> node.id + " is ahead of its leader in log time");
    }
  }

  private void checkLeaderCompleteness(TestNode leader) {
    List<Entry> log = leader.core().entriesFrom(LogIndex.ZERO);
    LogIndex first = leader.core().status().firstIndex();
    for (Entry entry : committed.tailMap(first).values()) {
      int at = Math.toIntExact(entry.index().value() - first.value());
      assertTrue(
          at < log.size() && log.get(at).equals(entry),
          () -> "new leader " + leader.id + " lacks the committed " + entry.describe());
    }
  }

  private void checkApplied(TestNode node) {
    List<Entry> applied = node.applied();
    for (int i = checkedApplied.getOrDefault(node.id, 0); i < applied.size(); i++) {
      Entry entry = applied.get(i);
      if (i > 0) {
        assertEquals(applied.get(i - 1).index().next(), entry.index(), "applied in order");
        assertTrue(applied.get(i - 1).timeMillis() <= entry.timeMillis(), "log time falls");
      }
      Entry known = committed.putIfAbsent(entry.index(), entry);
      if (known != null) {
        assertEquals(known, entry, () -> node.id + " applied another entry");
      }
    }
    checkedApplied.put(node.id, applied.size());
  }

  private static void checkDurableOnQuorum(
      Entry entry, Configuration configuration, Collection<TestNode> all) {
    SortedSet<NodeId> holders = new TreeSet<>();
    for (TestNode node : all) {
      // A damaged disk may have had the entry when the node acknowledged it.
      if (node.isDamaged()
          || !node.disk().snapshot().index().isBefore(entry.index())
          || node.disk().entries().contains(entry)) {
        holders.add(node.id);
      }
    }
    assertTrue(
        configuration.quorum().has(holders::contains),
        () -> entry.describe() + " was committed and is durable on " + holders + " only");
  }

  /** Returns the committed entries up to {@code index}, the content of a snapshot. */
  List<Entry> upTo(LogIndex index) {
    return List.copyOf(committed.headMap(index.next()).values());
  }

  /** Checks that logs with the same term at an index are equal up to there. */
  static void checkLogMatching(Collection<TestNode> nodes) {
    List<SortedMap<LogIndex, Entry>> logs = new ArrayList<>();
    for (TestNode node : nodes) {
      if (node.isUp()) {
        SortedMap<LogIndex, Entry> log = new TreeMap<>();
        node.core().entriesFrom(LogIndex.ZERO).forEach(entry -> log.put(entry.index(), entry));
        logs.add(log);
      }
    }
    for (SortedMap<LogIndex, Entry> one : logs) {
      logs.forEach(other -> checkMatching(one, other));
    }
  }

  private static void checkMatching(
      SortedMap<LogIndex, Entry> one, SortedMap<LogIndex, Entry> other) {
    boolean mustMatch = false;
    for (LogIndex index : List.copyOf(one.keySet()).reversed()) {
      if (other.containsKey(index)) {
        mustMatch |= one.get(index).term().equals(other.get(index).term());
        if (mustMatch) {
          assertEquals(one.get(index), other.get(index), "logs match");
        }
      }
    }
  }
}
