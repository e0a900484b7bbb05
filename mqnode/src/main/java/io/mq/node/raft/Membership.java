package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Membership changes by joint consensus (Raft §6): the leader appends the joint configuration and,
 * once that is committed, the final one.
 */
record Membership(ReplicaState state, Replication replication, Election election) {

  /** Starts a change, or answers why it cannot. */
  void change(Role.Leader leader, Input.ChangeMembership change) {
    Optional<Output.AdminAnswer> objection = objection(leader, change);
    if (objection.isPresent()) {
      state.out.answer(objection.get());
      return;
    }
    state.out.answer(new Output.AdminAnswer.Started());
    Configuration now = state.configuration();
    boolean sameVoters = now.voters().equals(change.voters());
    SortedMap<NodeId, String> addresses = new TreeMap<>(now.addresses());
    addresses.putAll(change.addresses());
    Configuration next =
        withAddressesOfMembers(
            new Configuration(
                change.voters(),
                sameVoters ? new TreeSet<>() : now.voters(),
                change.learners(),
                addresses,
                now.lastNumber()));
    if (!next.equals(now)) {
      replication.appendConfiguration(leader, next);
    }
  }

  private Optional<Output.AdminAnswer> objection(
      Role.Leader leader, Input.ChangeMembership change) {
    Configuration now = state.configuration();
    if (!mayChange()) {
      return notYet("this leader has not committed an entry of its term yet; try again");
    }
    if (state.rules.changeIsUnderWay(now.isJoint(), state.isConfigurationCommitted())) {
      return notYet("another membership change is in progress; try again later");
    }
    if (leader.transfer.isPresent()) {
      return notYet("leadership is being transferred to " + leader.transfer.get().target());
    }
    if (change.voters().isEmpty()) {
      return refused("a cluster needs at least one voter");
    }
    for (NodeId node : change.voters()) {
      if (change.learners().contains(node)) {
        return refused(node + " cannot be both a voter and a learner");
      }
    }
    return change.voters().stream()
        .filter(node -> !now.voters().contains(node))
        .flatMap(node -> objectionToVote(leader, node, change.maxLagEntries()).stream())
        .findFirst()
        .or(() -> objectionToUnreachable(leader, change.voters()));
  }

  /**
   * A majority of the new voters must be reachable. Otherwise the joint phase could not end, and
   * nothing could be committed, not even a change back.
   */
  private Optional<Output.AdminAnswer> objectionToUnreachable(
      Role.Leader leader, SortedSet<NodeId> voters) {
    SortedSet<NodeId> unreachable = new TreeSet<>(voters);
    unreachable.removeIf(node -> node.equals(state.self) || answers(leader.followers.get(node)));
    Quorum next = new Quorum(voters, new TreeSet<>());
    if (state.rules.couldAgree(next, node -> !unreachable.contains(node))) {
      return Optional.empty();
    }
    return notYet(
        "too few of the new voters " + voters + " are reachable; not reachable: " + unreachable);
  }

  private boolean answers(Progress follower) {
    return !follower.isProbing() && !follower.isRepairing() && state.isActive(follower);
  }

  /** A voter that lacks much of the log would delay every commit (lesson 31). */
  private Optional<Output.AdminAnswer> objectionToVote(
      Role.Leader leader, NodeId node, long maxLagEntries) {
    Progress progress = leader.followers.get(node);
    if (!state.configuration().learners().contains(node) || progress == null) {
      return refused(node + " must be a learner before it becomes a voter");
    }
    if (progress.isRepairing()) {
      return notYet(node + " is repairing its disk; try again when it is done");
    }
    if (!state.rules.hasCaughtUp(progress.matchIndex(), state.log.lastIndex(), maxLagEntries)) {
      long lag = state.log.lastIndex().value() - progress.matchIndex().value();
      return notYet(
          node + " is " + lag + " entries behind; it can vote at " + maxLagEntries + " or fewer");
    }
    return Optional.empty();
  }

  private static Optional<Output.AdminAnswer> refused(String reason) {
    return Optional.of(new Output.AdminAnswer.Refused(reason));
  }

  private static Optional<Output.AdminAnswer> notYet(String reason) {
    return Optional.of(new Output.AdminAnswer.NotYet(reason));
  }

  private boolean mayChange() {
    return state.rules.mayChangeMembership(state.log.termAt(state.log.commitIndex()), state.term());
  }

  /** Takes the next step of a change once the previous one is committed. */
  void advance(Role.Leader leader) {
    LogIndex changed = state.configurations.currentIndex();
    if (leader.settledConfiguration.equals(Optional.of(changed))
        || !state.isConfigurationCommitted()
        || !mayChange()) {
      return;
    }
    Configuration now = state.configuration();
    if (now.isJoint()) {
      Configuration left =
          new Configuration(
              now.voters(), new TreeSet<>(), now.learners(), now.addresses(), now.lastNumber());
      replication.appendConfiguration(leader, withAddressesOfMembers(left));
    } else {
      leader.settledConfiguration = Optional.of(changed);
      replication.dropRemoved(leader);
      if (state.rules.resigns(now.isVoter(state.self))) {
        resign(leader);
      }
    }
  }

  /** Steps down as a leader without a vote (Raft §6) and lets the most complete voter take over. */
  private void resign(Role.Leader leader) {
    leader.followers.entrySet().stream()
        .filter(follower -> state.configuration().isVoter(follower.getKey()))
        .filter(follower -> !follower.getValue().isRepairing())
        .max(Comparator.comparing(follower -> follower.getValue().matchIndex()))
        .map(Map.Entry::getKey)
        .ifPresent(target -> state.out.sendNow(target, new Message.TimeoutNow(state.term())));
    election.stepDown();
  }

  private static Configuration withAddressesOfMembers(Configuration configuration) {
    SortedMap<NodeId, String> addresses = new TreeMap<>(configuration.addresses());
    addresses.keySet().retainAll(configuration.members());
    return new Configuration(
        configuration.voters(),
        configuration.outgoing(),
        configuration.learners(),
        addresses,
        configuration.lastNumber());
  }
}
