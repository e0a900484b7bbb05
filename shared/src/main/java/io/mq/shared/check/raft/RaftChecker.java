package io.mq.shared.check.raft;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks all {@link RaftRule}s on the states of a cluster's nodes. For one thread. */
public final class RaftChecker {

  private final ElectionSafety leaders = new ElectionSafety();
  private final LeaderCompleteness completeness = new LeaderCompleteness();
  private final StateMachineSafety hashes = new StateMachineSafety();
  private final MajorityOfVotes majority;
  private final Map<String, NodeMemory> memories = new HashMap<>();
  private final boolean keepsData;

  // Each has the first contradiction of a rule, because one bug tends to break it again and again.
  private final Map<RaftRule, Contradiction> violations = new LinkedHashMap<>();
  private final Map<RaftRule, Contradiction> forgotten = new LinkedHashMap<>();
  private final Set<RaftRule> checked = EnumSet.noneOf(RaftRule.class);
  private boolean mayHaveLostData;
  private boolean hasOtherMembers;

  /**
   * Creates a checker.
   *
   * @param nodes how many the cluster has
   * @param keepsData whether a node is meant to remember anything when it starts again
   */
  public RaftChecker(int nodes, boolean keepsData) {
    this.majority = new MajorityOfVotes(nodes);
    this.keepsData = keepsData;
  }

  /**
   * Takes the news that a node may lose data that it has synced. Raft guarantees nothing then: the
   * node may help to elect a second leader, or one that makes the others drop committed entries. So
   * from now on, only the term and the vote of a running process are checked.
   */
  public void mayLoseData() {
    mayHaveLostData = true;
  }

  /** Takes the news that the members change. The size of a majority is unknown from now on. */
  public void membersChange() {
    hasOtherMembers = true;
  }

  /** Takes a state. States may arrive in any order. */
  public void see(RaftState state) {
    memories.computeIfAbsent(state.node(), _ -> new NodeMemory()).see(state).forEach(this::weigh);
    boolean hasTerm = state.term() > 0;
    note(RaftRule.RISING_TERMS, hasTerm);
    note(RaftRule.ONE_VOTE_PER_TERM, hasTerm && state.hasVoted());
    if (mayHaveLostData) {
      return;
    }
    leaders.see(state).ifPresent(this::accuse);
    completeness.see(state).ifPresent(this::accuse);
    hashes.see(state).ifPresent(this::accuse);
    boolean hasLog = state.commit() >= 0 && state.lastIndex() >= 0;
    note(RaftRule.ELECTION_SAFETY, hasTerm);
    note(RaftRule.LEADER_COMPLETENESS, hasTerm && hasLog);
    note(RaftRule.STATE_MACHINE_SAFETY, hashes.hasCompared());
    note(RaftRule.DURABLE_COMMITS, hasLog);
    if (!hasOtherMembers) {
      majority.see(state).ifPresent(this::accuse);
      note(RaftRule.MAJORITY_OF_VOTES, hasTerm && state.hasVoted());
    }
  }

  private void note(RaftRule rule, boolean isChecked) {
    if (isChecked) {
      checked.add(rule);
    }
  }

  private void weigh(Contradiction lapse) {
    if (lapse.accused().isOfSameProcess(lapse.other())) {
      if (!mayHaveLostData || lapse.rule() != RaftRule.DURABLE_COMMITS) {
        accuse(lapse);
      }
    } else if (keepsData && !mayHaveLostData && !hasOtherMembers) {
      // What a node reports just before it dies may not be on its disk yet.
      boolean wasSynced = lapse.other().stored() && lapse.accused().stored();
      (wasSynced ? violations : forgotten).putIfAbsent(lapse.rule(), lapse);
    }
  }

  private void accuse(Contradiction breach) {
    violations.putIfAbsent(breach.rule(), breach);
  }

  /** Returns the first breach of each rule, in the order in which they were found. */
  public List<Contradiction> violations() {
    return List.copyOf(violations.values());
  }

  /** Returns what nodes have forgotten in a restart, without having promised that it was synced. */
  public List<Contradiction> forgotten() {
    return List.copyOf(forgotten.values());
  }

  /** Returns the rules for which some state had the fields. */
  public List<RaftRule> checked() {
    return List.copyOf(checked);
  }
}
