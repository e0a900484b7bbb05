package io.mq.shared.check.raft;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks all {@link RaftRule}s on the states of a cluster's nodes. It applies them twice: to what
 * pairs of answers prove, which gives the violations, and to each answer as it stands, which gives
 * the suspicions. For one thread.
 */
public final class RaftChecker {

  /** What limits the guarantees of Raft in a cluster. */
  static final class Conditions {
    boolean keepsData;
    boolean isMqnode;
    boolean mayHaveLostData;
    boolean hasOtherMembers;

    /** mqnode notices that it has lost data, and takes no part until it has been repaired. */
    boolean allowsComparing() {
      return isMqnode || !mayHaveLostData;
    }
  }

  /** What is known of one node. */
  private static final class Node {
    final RecentAnswers answers = new RecentAnswers();
    final SteadyTerm term = new SteadyTerm();

    /** The latest answer whose {@code applied} was lower than that of the one before. */
    Optional<RaftState> replay = Optional.empty();
  }

  private final Conditions conditions = new Conditions();
  private final RuleSet proven;
  private final RuleSet claimed;
  private final StateMachineSafety entries = new StateMachineSafety(RaftRule.LOG_MATCHING);
  private final StateMachineSafety movingHashes =
      new StateMachineSafety(RaftRule.STATE_MACHINE_SAFETY);
  private final Map<String, Node> nodes = new HashMap<>();
  private final Set<RaftRule> checked = EnumSet.noneOf(RaftRule.class);

  /**
   * Creates a checker.
   *
   * @param nodes how many the cluster has
   * @param keepsData whether a node is meant to remember anything when it starts again
   * @param isMqnode whether the nodes are ours, each of whose answers describes one moment
   */
  public RaftChecker(int nodes, boolean keepsData, boolean isMqnode) {
    conditions.keepsData = keepsData;
    conditions.isMqnode = isMqnode;
    proven = new RuleSet(nodes, conditions);
    claimed = new RuleSet(nodes, conditions);
  }

  /**
   * Takes the news that a node may lose data that it has synced. Raft guarantees nothing then: the
   * node may help to elect a second leader, or one that makes the others drop committed entries. So
   * from now on, only the term of a running process is checked.
   */
  public void mayLoseData() {
    conditions.mayHaveLostData = true;
  }

  /** Takes the news that the members change. The size of a majority is unknown from now on. */
  public void membersChange() {
    conditions.hasOtherMembers = true;
  }

  /** Takes an answer of a node. Answers may arrive in any order. */
  public void see(RaftState state) {
    Node node = nodes.computeIfAbsent(state.node(), _ -> new Node());
    if (conditions.isMqnode) {
      proven.see(Sample.whole(state));
    } else {
      Sample sample = node.answers.add(state);
      proven.see(sample);
      claimed.see(Sample.whole(state));
      if (state.hasOnlyTerm()) {
        node.term.see(sample).ifPresent(proven::weighRestart);
      } else if (!conditions.mayHaveLostData) {
        seeReplays(node, sample);
      }
    }
    noteChecked(state);
  }

  /**
   * A torn answer may have the hash of a neighbouring entry, but it cannot make {@code applied}
   * fall. A process that applies entries a second time, as DLedger 0.3.1 does, has a wrong state
   * only while it moves, and does not get that excuse.
   */
  private void seeReplays(Node node, Sample sample) {
    RaftState now = sample.now();
    if (now.applied() > 0
        && sample.agreeOn(RaftState::process)
        && now.applied() < sample.before().orElseThrow().applied()) {
      node.replay = Optional.of(now);
    }
    movingHashes
        .see(now)
        .filter(it -> isReplaying(it.accused()) || isReplaying(it.other()))
        .ifPresent(proven::accuse);
  }

  private boolean isReplaying(RaftState state) {
    return nodes.get(state.node()).replay.filter(state::isOfSameProcess).isPresent();
  }

  /** Takes the news that a node has itself announced its election, which cannot be torn. */
  public void seeElection(String node, long term, long nanos) {
    if (conditions.allowsComparing()) {
      proven.leaders.see(RaftState.leading(node, term, nanos)).ifPresent(proven::accuse);
      note(RaftRule.ELECTION_SAFETY, term > 0);
    }
  }

  /**
   * Takes the hashes that mqnode announces at fixed indexes.
   *
   * @param state that of its state machine after the entry at {@code index}
   * @param log that of its committed entries since the previous such index
   */
  public void seeHashes(
      String node, long index, Optional<String> state, Optional<String> log, long nanos) {
    state
        .flatMap(it -> proven.hashes.see(RaftState.applying(node, index, it, nanos)))
        .ifPresent(proven::accuse);
    log.flatMap(it -> entries.see(RaftState.applying(node, index, it, nanos)))
        .ifPresent(proven::accuse);
    note(RaftRule.LOG_MATCHING, entries.comparisons() > 0);
  }

  private void noteChecked(RaftState state) {
    boolean hasTerm = state.term() > 0;
    note(RaftRule.RISING_TERMS, hasTerm && !state.hasOnlyTerm());
    if (!conditions.mayHaveLostData) {
      boolean hasLog = state.commit() >= 0 && state.lastIndex() >= 0;
      note(RaftRule.ELECTION_SAFETY, hasTerm);
      note(RaftRule.LEADER_COMPLETENESS, hasTerm && hasLog);
      note(RaftRule.STATE_MACHINE_SAFETY, proven.hashes.comparisons() > 0);
      note(RaftRule.ONE_VOTE_PER_TERM, hasTerm && state.hasVoted());
      note(RaftRule.DURABLE_COMMITS, hasLog);
      note(RaftRule.MAJORITY_OF_VOTES, hasTerm && state.hasVoted() && !conditions.hasOtherMembers);
    }
  }

  private void note(RaftRule rule, boolean isChecked) {
    if (isChecked) {
      checked.add(rule);
    }
  }

  /** Returns the first breach of each rule, in the order in which they were found. */
  public List<Contradiction> violations() {
    return List.copyOf(proven.breaches.values());
  }

  /** Returns what nodes have forgotten in a restart, without having promised that it was synced. */
  public List<Contradiction> forgotten() {
    return unproven(proven.forgotten.values().stream());
  }

  /** Returns contradictions that a torn answer, or a leader that was not seen, could explain. */
  public List<Contradiction> suspicions() {
    return unproven(
        Stream.concat(claimed.breaches.values().stream(), claimed.votes.unexplained().stream()));
  }

  private List<Contradiction> unproven(Stream<Contradiction> all) {
    return all.filter(it -> !proven.breaches.containsKey(it.rule())).toList();
  }

  /** Returns how often the committed entries of two nodes were compared. */
  public int comparisons() {
    return entries.comparisons();
  }

  /** Returns the rules for which some state had the fields. */
  public List<RaftRule> checked() {
    return List.copyOf(checked);
  }
}
