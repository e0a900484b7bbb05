package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.RaftEvent;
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
  private boolean hasReports;
  private boolean hasLostData;
  private boolean wantsStored;

  @Override
  public void accept(RaftEvent event) {
    switch (event) {
      case RaftEvent.Cluster it -> {
        checker = Optional.of(new RaftChecker(it.nodes(), it.keepsData(), it.isMqnode()));
        wantsStored = it.keepsData() && !it.isMqnode();
      }
      case RaftEvent.Report(RaftState state) -> {
        checker.ifPresent(it -> it.see(state));
        hasReports |= state.term() > 0 || !state.hasOnlyTerm();
        if (!state.hasOnlyTerm()) {
          lastStates.merge(
              state.node(), state, (old, next) -> next.nanos() < old.nanos() ? old : next);
          fields.addAll(RaftCoverage.Field.of(state));
        }
      }
      case RaftEvent.Elected it ->
          checker.ifPresent(rules -> rules.seeElection(it.node(), it.term(), it.time()));
      case RaftEvent.Hashed it ->
          checker.ifPresent(
              rules -> rules.seeHashes(it.node(), it.index(), it.state(), it.log(), it.time()));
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

  /** Returns the name that a breach of a rule has in {@code verdict.json}. */
  static Breach.Kind kind(RaftRule rule) {
    return switch (rule) {
      case ELECTION_SAFETY -> Breach.Kind.TWO_LEADERS;
      case LEADER_COMPLETENESS -> Breach.Kind.LEADER_INCOMPLETE;
      case STATE_MACHINE_SAFETY -> Breach.Kind.STATE_DIVERGED;
      case RISING_TERMS -> Breach.Kind.TERM_FELL;
      case ONE_VOTE_PER_TERM -> Breach.Kind.VOTE_CHANGED;
      case DURABLE_COMMITS -> Breach.Kind.COMMITTED_ENTRY_LOST;
      case LOG_MATCHING -> Breach.Kind.COMMITTED_ENTRY_CHANGED;
      case MAJORITY_OF_VOTES -> Breach.Kind.LEADER_WITHOUT_MAJORITY;
    };
  }

  /** Returns the contradictions that a torn answer could explain. */
  public List<Contradiction> suspicions() {
    return checker.map(RaftChecker::suspicions).orElse(List.of());
  }

  /** Returns how often the committed entries of two nodes were compared. */
  public int comparisons() {
    return checker.map(RaftChecker::comparisons).orElse(0);
  }

  /** Returns what nodes have forgotten in a restart, without having said that it was synced. */
  public List<Contradiction> forgotten() {
    return checker.map(RaftChecker::forgotten).orElse(List.of());
  }

  /** Returns true if a node has sent something else than a whole number as its term. */
  public boolean hasUnreadTerm() {
    return notes.containsKey("term");
  }

  /** Returns the last state of each node that sends the object {@code raft}. */
  public List<RaftState> lastStates() {
    return List.copyOf(lastStates.values());
  }

  /** Returns what was checked; empty if the nodes have no terms, or no way to report more. */
  Optional<RaftCoverage> coverage(Evidence evidence) {
    if (checker.isEmpty() || !hasReports) {
      return evidence.last(Course.TermsOnly.class).map(_ -> RaftCoverage.TERMS_ONLY);
    }
    return Optional.of(
        new RaftCoverage(
            checker.get().checked(),
            List.copyOf(fields),
            hasLostData,
            wantsStored,
            List.copyOf(notes.values()),
            suspicions().stream().map(Contradiction::rule).findFirst()));
  }
}
