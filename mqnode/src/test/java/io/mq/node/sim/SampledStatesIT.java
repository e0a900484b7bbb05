package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.RaftStatus;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.check.raft.RaftChecker;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The checker that mqctl uses for other people's nodes, on samples of our own. */
class SampledStatesIT {

  private static final long DURATION_NANOS = 20 * Scheduler.SECONDS;

  private static final int FIELDS = 8;

  /** How a sound library reports what our own node has. */
  private enum Dialect {
    PLAIN,
    /** As openraft. */
    STORES_LEADER_AS_VOTE,
    /** As Kafka's KRaft. */
    DROPS_VOTE,
    /** As hashicorp/raft, whose log keeps its old end when a snapshot overtakes it. */
    KEEPS_OLD_ENTRIES,
    /** Reads some of the fields when it is asked, and the others 20 ms later. */
    TORN
  }

  /** Asks each node for its state every 20 ms, as mqctl does in a storm, in each dialect. */
  private static final class Sampler {

    private final Map<Dialect, RaftChecker> checkers = new EnumMap<>(Dialect.class);
    private final SimCluster sim;
    private final boolean isSound;
    private final List<RaftState> states = new ArrayList<>();
    private final IdentityHashMap<Object, String> processes = new IdentityHashMap<>();
    private final Map<String, RaftState> previous = new HashMap<>();

    /** By node and term. */
    private final Map<String, String> storedLeaders = new HashMap<>();

    /** The last state of each node from before its log was a snapshot and nothing else. */
    private final Map<String, RaftState> oldLogs = new HashMap<>();

    /** Has a bit for each field that a torn answer reads late. */
    private final long lateFields;

    Sampler(SimCluster sim, long seed, boolean isSound) {
      this.sim = sim;
      this.isSound = isSound;
      lateFields = new SplittableRandom(seed).nextLong(1, (1 << FIELDS) - 1);
      for (Dialect dialect : Dialect.values()) {
        checkers.put(dialect, new RaftChecker(sim.options.nodes(), true, false));
      }
      if (sim.options.machines() > sim.options.nodes()) {
        checkers.values().forEach(RaftChecker::membersChange);
      }
      sample();
    }

    private void sample() {
      if (sim.nodes.stream().anyMatch(SimNode::isDamaged)) {
        checkers.values().forEach(RaftChecker::mayLoseData);
      }
      // A node with a planted bug may have refused to start.
      sim.nodes.stream().filter(it -> it.isUp() && it.replica() != null).forEach(this::ask);
      sim.scheduler.after(20 * Scheduler.MILLIS, this::sample);
    }

    private void ask(SimNode node) {
      RaftStatus status = node.replica().core().status();
      RaftState now = state(node, status);
      RaftState before = previous.put(now.node(), now);
      String term = now.node() + " " + now.term();
      status.leader().ifPresent(it -> storedLeaders.put(term, it.toString()));
      Optional<String> leader = Optional.ofNullable(storedLeaders.get(term));
      if (status.firstIndex().value() <= now.lastIndex() || now.applied() < now.lastIndex()) {
        oldLogs.put(now.node(), now);
      }
      RaftState old = oldLogs.getOrDefault(now.node(), now);
      states.add(now);
      checkers.get(Dialect.PLAIN).see(now);
      if (!isSound) {
        return;
      }
      checkers.get(Dialect.STORES_LEADER_AS_VOTE).see(with(now, now, leader.or(now::vote)));
      checkers
          .get(Dialect.DROPS_VOTE)
          .see(with(now, now, leader.map(_ -> RaftState.NO_VOTE).or(now::vote)));
      checkers.get(Dialect.KEEPS_OLD_ENTRIES).see(with(now, old, now.vote()));
      if (before != null && before.isOfSameProcess(now)) {
        checkers.get(Dialect.TORN).see(torn(before, now));
      }
    }

    private RaftState torn(RaftState early, RaftState late) {
      IntFunction<RaftState> read = field -> (lateFields >> field & 1) == 0 ? early : late;
      return new RaftState(
          late.node(),
          late.process(),
          early.nanos(),
          late.nanos(),
          read.apply(0).role(),
          read.apply(1).term(),
          read.apply(2).applied(),
          read.apply(3).commit(),
          read.apply(4).lastIndex(),
          read.apply(5).lastTerm(),
          read.apply(6).vote(),
          read.apply(7).hash(),
          false);
    }

    private RaftState state(SimNode node, RaftStatus status) {
      long now = sim.scheduler.nowNanos();
      return new RaftState(
          node.id().toString(),
          processes.computeIfAbsent(node.process(), _ -> "p" + processes.size()),
          now,
          now,
          status.roleText(),
          status.term().value(),
          node.replica().appliedIndex().value(),
          status.commitIndex().value(),
          status.lastIndex().value(),
          status.lastTerm().value(),
          Optional.of(status.vote().map(NodeId::toString).orElse(RaftState.NO_VOTE)),
          Optional.of(Long.toHexString(node.replica().queues().stateHash())),
          false);
    }
  }

  /** Returns a state with the end of another log, and another vote. */
  private static RaftState with(RaftState state, RaftState log, Optional<String> vote) {
    return new RaftState(
        state.node(),
        state.process(),
        state.askedNanos(),
        state.nanos(),
        state.role(),
        state.term(),
        state.applied(),
        state.commit(),
        log.lastIndex(),
        log.lastTerm(),
        vote,
        state.hash(),
        state.stored());
  }

  private static Sampler sampled(long seed, Profile profile, Assembly assembly) {
    List<Sampler> samplers = new ArrayList<>();
    Simulation.Result result =
        Simulation.observe(
            SimOptions.draw(seed, profile, 0, DURATION_NANOS).without(FaultKind.OPERATOR),
            assembly,
            sim -> {
              if (!assembly.equals(Assembly.SOUND)) {
                sim.invariants.tolerateBugs();
              }
              samplers.add(
                  new Sampler(
                      sim,
                      31 * seed + profile.toString().length(),
                      assembly.equals(Assembly.SOUND)));
            });
    assertTrue(result.isClean() || !assembly.equals(Assembly.SOUND), result.toString());
    // A node that is told to drop a committed entry stops the run at once.
    samplers.getFirst().sample();
    samplers.getFirst().sample();
    return samplers.getFirst();
  }

  @Test
  void no_seed_of_the_sound_node_breaks_a_rule_in_any_dialect() {
    List<Map<Dialect, RaftChecker>> runs =
        Stream.of(Profile.DEFAULT, Profile.NETWORK, Profile.CRASH, Profile.DISK, Profile.CHURN)
            .parallel()
            .flatMap(profile ->
                LongStream.rangeClosed(1, 20)
                    .mapToObj(seed -> sampled(seed, profile, Assembly.SOUND).checkers))
            .toList();

    for (Dialect dialect : Dialect.values()) {
      assertEquals(
          List.of(),
          runs.stream().flatMap(it -> it.get(dialect).violations().stream()).toList(),
          dialect.name());
    }
    assertEquals(
        EnumSet.complementOf(EnumSet.of(RaftRule.LOG_MATCHING)),
        runs.stream()
            .flatMap(it -> it.get(Dialect.PLAIN).checked().stream())
            .collect(Collectors.toSet()));
    assertTrue(runs.stream().anyMatch(it -> !it.get(Dialect.TORN).suspicions().isEmpty()));
  }

  /**
   * Samples show far less than the simulator's own checks, so some of its bugs stay hidden here.
   */
  @ParameterizedTest
  @CsvSource({
    "FORGET_VOTE, CRASH, ONE_VOTE_PER_TERM",
    "VOTE_FOR_ANY_LOG, CRASH, LEADER_COMPLETENESS",
    "KEEP_CONFLICTS, NETWORK, STATE_MACHINE_SAFETY"
  })
  void some_seed_of_a_planted_bug_breaks_its_rule(BrokenRule bug, Profile profile, RaftRule rule) {
    assertTrue(
        LongStream.rangeClosed(1, 200)
            .mapToObj(seed -> sampled(seed, profile, bug.assembly()).checkers.get(Dialect.PLAIN))
            .anyMatch(run -> shows(run, rule)));
  }

  /** Our node does not promise that it has synced what it reports, so it only seems to forget. */
  private static boolean shows(RaftChecker run, RaftRule rule) {
    return Stream.concat(run.violations().stream(), run.forgotten().stream())
        .anyMatch(it -> it.rule() == rule);
  }

  /**
   * Our node refuses to start from files that lack a term or a committed entry, and its pre-votes
   * make a second leader rare. So these bugs are planted in the states of a sound run.
   */
  @ParameterizedTest
  @EnumSource(names = {"ELECTION_SAFETY", "MAJORITY_OF_VOTES", "RISING_TERMS", "DURABLE_COMMITS"})
  void a_bug_in_the_states_of_a_sound_run_breaks_its_rule(RaftRule rule) {
    assertTrue(
        LongStream.rangeClosed(1, 20)
            .mapToObj(seed -> replayed(sampled(seed, Profile.CRASH, Assembly.SOUND), rule))
            .anyMatch(run -> shows(run, rule)));
  }

  private static RaftChecker replayed(Sampler run, RaftRule bug) {
    RaftChecker checker = new RaftChecker(run.sim.options.nodes(), true, false);
    Map<String, RaftState> first = new HashMap<>();
    Set<String> leaders = new HashSet<>();
    for (RaftState it : run.states) {
      boolean isBack = !first.computeIfAbsent(it.node(), _ -> it).isOfSameProcess(it);
      if (it.leads()) {
        leaders.add(it.node());
      }
      boolean neverStepsDown = bug == RaftRule.ELECTION_SAFETY && leaders.contains(it.node());
      boolean forgetsTerm = bug == RaftRule.RISING_TERMS && isBack;
      long maxIndex = bug == RaftRule.DURABLE_COMMITS && isBack ? 1 : Long.MAX_VALUE;
      checker.see(
          new RaftState(
              it.node(),
              it.process(),
              it.askedNanos(),
              it.nanos(),
              neverStepsDown ? RaftState.LEADER : it.role(),
              forgetsTerm ? 0 : it.term(),
              Math.min(it.applied(), maxIndex),
              it.commit(),
              Math.min(it.lastIndex(), maxIndex),
              it.lastTerm(),
              // Each node votes for itself, and one leads all the same.
              bug == RaftRule.MAJORITY_OF_VOTES ? Optional.of(it.node()) : it.vote(),
              it.hash(),
              false));
    }
    return checker;
  }
}
