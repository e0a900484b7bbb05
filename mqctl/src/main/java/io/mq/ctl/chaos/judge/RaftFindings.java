package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftChecker;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What the states of a run's nodes show about the rules of Raft. A run passes its events as they
 * come, to end at the first breach, and its verdict passes the saved ones again. For one thread.
 */
public final class RaftFindings implements Consumer<RaftEvent> {

  private Optional<RaftChecker> checker = Optional.empty();
  private final Map<String, RaftState> lastStates = new TreeMap<>();
  private final Set<RaftCoverage.Field> fields = EnumSet.noneOf(RaftCoverage.Field.class);
  private final Map<String, String> notes = new TreeMap<>();
  private boolean hasLostData;
  private boolean wantsStored;

  @Override
  public void accept(RaftEvent event) {
    switch (event) {
      case RaftEvent.Cluster it -> {
        checker = Optional.of(new RaftChecker(it.nodes(), it.keepsData()));
        wantsStored = it.keepsData() && !it.isMqnode();
      }
      case RaftEvent.Report(RaftState state) -> {
        checker.ifPresent(it -> it.see(state));
        lastStates.merge(
            state.node(), state, (old, next) -> next.nanos() < old.nanos() ? old : next);
        fields.addAll(RaftCoverage.Field.of(state));
      }
      case RaftEvent.DataLoss _ -> {
        checker.ifPresent(RaftChecker::mayLoseData);
        hasLostData = true;
      }
      case RaftEvent.MemberChange _ -> checker.ifPresent(RaftChecker::membersChange);
      case RaftEvent.BadField it -> notes.putIfAbsent(it.name(), it.sentence());
    }
  }

  /** Returns the first breach of each rule. The first of them most likely explains the others. */
  public List<Contradiction> violations() {
    return checker.map(RaftChecker::violations).orElse(List.of());
  }

  /** Returns the same as a verdict lists them. */
  public List<Breach> breaches() {
    return violations().stream()
        .map(it -> new Breach(kind(it.rule()), RaftText.finding(it), it.nanos()))
        .toList();
  }

  private static InvariantChecker.Kind kind(RaftRule rule) {
    return switch (rule) {
      case ELECTION_SAFETY -> InvariantChecker.Kind.TWO_LEADERS;
      case LEADER_COMPLETENESS -> InvariantChecker.Kind.LEADER_INCOMPLETE;
      case STATE_MACHINE_SAFETY -> InvariantChecker.Kind.STATE_DIVERGED;
      case RISING_TERMS -> InvariantChecker.Kind.TERM_FELL;
      case ONE_VOTE_PER_TERM -> InvariantChecker.Kind.VOTE_CHANGED;
      case DURABLE_COMMITS -> InvariantChecker.Kind.COMMITTED_ENTRY_LOST;
      case MAJORITY_OF_VOTES -> InvariantChecker.Kind.LEADER_WITHOUT_MAJORITY;
    };
  }

  /** Returns what nodes have forgotten in a restart, without having said that it was synced. */
  List<Contradiction> forgotten() {
    return checker.map(RaftChecker::forgotten).orElse(List.of());
  }

  public List<RaftState> lastStates() {
    return List.copyOf(lastStates.values());
  }

  /** Returns what was checked; empty if the nodes have no terms, or no way to report more. */
  Optional<RaftCoverage> coverage(Evidence evidence) {
    if (checker.isEmpty()) {
      return evidence.last(Course.TermsOnly.class).map(_ -> RaftCoverage.TERMS_ONLY);
    }
    return Optional.of(
        new RaftCoverage(
            checker.get().checked(),
            List.copyOf(fields),
            hasLostData,
            wantsStored,
            List.copyOf(notes.values())));
  }
}
