package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.Cases;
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
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker that mqctl uses for other people's nodes, on samples of our own. */
@Tag("slow")
class SampledStatesTest {

  private static final long DURATION_NANOS = 20 * Scheduler.SECONDS;

  /** Asks each node for its state every 20 ms, as mqctl does in a storm. */
  private static final class Sampler {

    private final RaftChecker checker;
    private final SimCluster sim;
    private final IdentityHashMap<Object, String> processes = new IdentityHashMap<>();

    Sampler(SimCluster sim) {
      this.sim = sim;
      checker = new RaftChecker(sim.options.nodes(), true);
      if (sim.options.machines() > sim.options.nodes()) {
        checker.membersChange();
      }
      sample();
    }

    private void sample() {
      if (sim.nodes.stream().anyMatch(SimNode::isDamaged)) {
        checker.mayLoseData();
      }
      sim.nodes.stream().filter(SimNode::isUp).map(this::state).forEach(checker::see);
      sim.scheduler.after(20 * Scheduler.MILLIS, this::sample);
    }

    private RaftState state(SimNode node) {
      RaftStatus status = node.replica().core().status();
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

  private static RaftChecker sampled(long seed, Profile profile, Assembly assembly) {
    List<Sampler> samplers = new ArrayList<>();
    Simulation.Result result =
        Simulation.observe(
            SimOptions.draw(seed, profile, 0, DURATION_NANOS).without(FaultKind.OPERATOR),
            assembly,
            sim -> {
              if (!assembly.equals(Assembly.SOUND)) {
                sim.invariants.tolerateBugs();
              }
              samplers.add(new Sampler(sim));
            });
    assertTrue(result.isClean() || !assembly.equals(Assembly.SOUND), result.toString());
    // A node that is told to drop a committed entry stops the run at once.
    samplers.getFirst().sample();
    return samplers.getFirst().checker;
  }

  @Test
  void no_seed_of_the_sound_node_breaks_a_rule() {
    List<RaftChecker> runs =
        Stream.of(Profile.DEFAULT, Profile.NETWORK, Profile.CRASH, Profile.DISK, Profile.CHURN)
            .parallel()
            .flatMap(
                profile ->
                    LongStream.rangeClosed(1, Cases.of(20))
                        .mapToObj(seed -> sampled(seed, profile, Assembly.SOUND)))
            .toList();

    assertEquals(List.of(), runs.stream().flatMap(it -> it.violations().stream()).toList());
    assertEquals(
        Set.of(RaftRule.values()),
        runs.stream().flatMap(it -> it.checked().stream()).collect(Collectors.toSet()));
  }

  /**
   * Samples show far less than the simulator's own checks, so some of its bugs stay hidden here.
   */
  @ParameterizedTest
  @CsvSource({
    "VOTE_TWICE, NETWORK, ONE_VOTE_PER_TERM",
    "VOTE_FOR_ANY_LOG, CRASH, LEADER_COMPLETENESS",
    "KEEP_CONFLICTS, NETWORK, STATE_MACHINE_SAFETY"
  })
  void some_seed_of_a_planted_bug_breaks_its_rule(BrokenRule bug, Profile profile, RaftRule rule) {
    assertTrue(
        LongStream.rangeClosed(1, 200)
            .mapToObj(seed -> sampled(seed, profile, bug.assembly()))
            .anyMatch(run -> run.violations().stream().anyMatch(it -> it.rule() == rule)));
  }
}
