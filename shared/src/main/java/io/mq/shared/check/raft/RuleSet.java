package io.mq.shared.check.raft;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Applies the {@link RaftRule}s to what samples show, and keeps the first breach of each. */
final class RuleSet {

  final ElectionSafety leaders = new ElectionSafety();
  final StateMachineSafety hashes = new StateMachineSafety(RaftRule.STATE_MACHINE_SAFETY);
  final OneVote votes = new OneVote();
  private final LeaderCompleteness completeness = new LeaderCompleteness();
  private final MajorityOfVotes majority;
  private final Map<String, NodeMemory> memories = new HashMap<>();
  private final RaftChecker.Conditions conditions;

  // Each has only the first contradiction of a rule, because one bug breaks it again and again.
  final Map<RaftRule, Contradiction> breaches = new LinkedHashMap<>();

  /** What nodes have forgotten in a restart, without having promised that it was synced. */
  final Map<RaftRule, Contradiction> forgotten = new LinkedHashMap<>();

  RuleSet(int nodes, RaftChecker.Conditions conditions) {
    this.majority = new MajorityOfVotes(nodes);
    this.conditions = conditions;
  }

  void see(Sample sample) {
    RaftState state = sample.now();
    if (!state.hasOnlyTerm()) {
      memories
          .computeIfAbsent(state.node(), _ -> new NodeMemory())
          .see(sample)
          .forEach(this::weigh);
    }
    if (conditions.allowsComparing()) {
      if (sample.leads()) {
        leaders.see(state).ifPresent(this::accuse);
      }
      (sample.showsHash() ? hashes.see(state) : hashes.confirm(state)).ifPresent(this::accuse);
    }
    if (!conditions.mayHaveLostData) {
      completeness.see(sample).ifPresent(this::accuse);
      votes.see(sample).ifPresent(this::weigh);
      if (!conditions.hasOtherMembers) {
        majority.see(sample).ifPresent(this::accuse);
      }
    }
  }

  private void weigh(Contradiction lapse) {
    if (lapse.accused().isOfSameProcess(lapse.other())) {
      if (!conditions.mayHaveLostData || lapse.rule() == RaftRule.RISING_TERMS) {
        accuse(lapse);
      }
    } else {
      weighRestart(lapse);
    }
  }

  void weighRestart(Contradiction lapse) {
    if (conditions.keepsData && !conditions.mayHaveLostData && !conditions.hasOtherMembers) {
      // What a node reports just before it dies may not be on its disk yet.
      boolean wasSynced = lapse.other().stored() && lapse.accused().stored();
      (wasSynced ? breaches : forgotten).putIfAbsent(lapse.rule(), lapse);
    }
  }

  void accuse(Contradiction breach) {
    breaches.putIfAbsent(breach.rule(), breach);
  }
}
