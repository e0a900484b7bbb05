package io.mq.node.replica;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Input;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Validates a requested membership change and translates it for the Raft core. The core enforces
 * Raft's safety rules itself. These rules keep the cluster available and node numbers unique. A
 * change that is already in effect is accepted and changes nothing.
 */
final class MemberRules {

  /** More members would only slow down commits. */
  static final int MAX_MEMBERS = 31;

  /** A learner may lag by this many entries when it becomes a voter (lesson 31). */
  static final long MAX_LAG_ENTRIES = 1_000;

  /** Thrown if a change is rejected. */
  static final class RefusedException extends Exception {

    private final ErrorCode code;

    RefusedException(String reason) {
      this(ErrorCode.CHANGE_REFUSED, reason);
    }

    RefusedException(ErrorCode code, String reason) {
      super(reason, null, false, false);
      this.code = code;
    }

    AdminOutcome<Configuration> outcome() {
      return AdminOutcome.failed(code, getMessage());
    }
  }

  private final RaftStatus leader;
  private final Configuration now;

  MemberRules(RaftStatus leader) {
    this.leader = leader;
    this.now = leader.configuration();
  }

  Input.ChangeMembership plan(MemberChange change) throws RefusedException {
    return switch (change) {
      case MemberChange.Add add -> add(add.learners());
      case MemberChange.Promote promote -> promote(promote.nodes());
      case MemberChange.Remove remove -> remove(remove.nodes());
      case MemberChange.Move move -> move(move.addresses());
    };
  }

  private Input.ChangeMembership add(SortedMap<NodeId, MemberAddress> wanted)
      throws RefusedException {
    TreeSet<NodeId> learners = new TreeSet<>(now.learners());
    TreeMap<NodeId, String> addresses = new TreeMap<>(now.addresses());
    for (var entry : wanted.entrySet()) {
      NodeId node = entry.getKey();
      String address = entry.getValue().text();
      if (address.equals(now.addresses().get(node)) && now.isMember(node)) {
        continue;
      }
      requireNewNumber(node);
      requireUnusedAddress(entry.getValue(), addresses);
      learners.add(node);
      addresses.put(node, address);
    }
    if (now.voters().size() + learners.size() > MAX_MEMBERS) {
      throw new RefusedException("a cluster has at most " + MAX_MEMBERS + " members");
    }
    return change(now.voters(), learners, addresses);
  }

  /**
   * A node that has lost its disk needs a new identity, since the old one has voted (lesson 26).
   */
  private void requireNewNumber(NodeId node) throws RefusedException {
    if (node.number() <= now.lastNumber()) {
      throw new RefusedException(
          node
              + (now.isMember(node) ? " is a member already" : " has been a member before")
              + ", and node numbers are not reused; the next free one is n"
              + (now.lastNumber() + 1));
    }
  }

  private static void requireUnusedAddress(MemberAddress address, SortedMap<NodeId, String> taken)
      throws RefusedException {
    for (var other : taken.entrySet()) {
      if (other.getValue().equals(address.text())) {
        throw new RefusedException(other.getKey() + " has the address " + address.text());
      }
    }
  }

  private Input.ChangeMembership promote(SortedSet<NodeId> wanted) throws RefusedException {
    TreeSet<NodeId> voters = new TreeSet<>(now.voters());
    TreeSet<NodeId> learners = new TreeSet<>(now.learners());
    for (NodeId node : wanted) {
      if (learners.contains(node)) {
        requireLog(node);
      }
      if (!now.isMember(node)) {
        throw new RefusedException(node + " is no member; add it first");
      }
      learners.remove(node);
      voters.add(node);
    }
    requireActiveMajority(voters);
    return change(voters, learners, now.addresses());
  }

  private Input.ChangeMembership remove(SortedSet<NodeId> wanted) throws RefusedException {
    TreeSet<NodeId> voters = new TreeSet<>(now.voters());
    TreeSet<NodeId> learners = new TreeSet<>(now.learners());
    for (NodeId node : wanted) {
      if (node.number() > now.lastNumber()) {
        throw new RefusedException(node + " has never been a member");
      }
      voters.remove(node);
      learners.remove(node);
    }
    if (voters.isEmpty()) {
      throw new RefusedException("a cluster needs a voter, so one at least must stay");
    }
    requireActiveMajority(voters);
    return change(voters, learners, now.addresses());
  }

  /** Another member may still be recorded at a new address, because that one has moved, too. */
  private Input.ChangeMembership move(SortedMap<NodeId, MemberAddress> wanted)
      throws RefusedException {
    TreeMap<NodeId, String> addresses = new TreeMap<>(now.addresses());
    for (var entry : wanted.entrySet()) {
      if (!now.isMember(entry.getKey())) {
        throw new RefusedException(entry.getKey() + " is no member");
      }
      addresses.put(entry.getKey(), entry.getValue().text());
    }
    return change(now.voters(), now.learners(), addresses);
  }

  private void requireActiveMajority(SortedSet<NodeId> voters) throws RefusedException {
    SortedSet<NodeId> silent =
        voters.stream()
            .filter(node -> !answers(node))
            .collect(Collectors.toCollection(TreeSet::new));
    if (voters.equals(now.voters()) || voters.size() - silent.size() > voters.size() / 2) {
      return;
    }
    throw new RefusedException(
        "of the voters then, "
            + voters
            + ", most would have to answer, and "
            + silent
            + (silent.size() == 1 ? " does not" : " do not"));
  }

  private boolean answers(NodeId node) {
    return node.equals(leader.self())
        || leader.followers().stream()
            .anyMatch(follower -> follower.node().equals(node) && follower.active());
  }

  private void requireLog(NodeId learner) throws RefusedException {
    if (!answers(learner)) {
      throw new RefusedException(
          ErrorCode.CHANGE_TOO_EARLY, learner + " does not answer, so it gets no vote");
    }
    boolean hasLog =
        leader.followers().stream()
            .filter(follower -> follower.node().equals(learner))
            .anyMatch(follower -> follower.matchIndex().isAfter(LogIndex.ZERO));
    if (!hasLog) {
      throw new RefusedException(
          ErrorCode.CHANGE_TOO_EARLY, learner + " is still receiving the messages");
    }
  }

  private static Input.ChangeMembership change(
      SortedSet<NodeId> voters, SortedSet<NodeId> learners, SortedMap<NodeId, String> addresses) {
    return new Input.ChangeMembership(voters, learners, addresses, MAX_LAG_ENTRIES);
  }

  /** Returns true if a configuration is the result of this change. */
  static boolean isGoal(Input.ChangeMembership change, Configuration configuration) {
    return configuration.voters().equals(change.voters())
        && configuration.learners().equals(change.learners())
        && change.addresses().entrySet().containsAll(configuration.addresses().entrySet());
  }
}
