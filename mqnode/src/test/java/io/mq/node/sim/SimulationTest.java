package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.Intervention;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A few seeds of every profile, and what makes the simulator trustworthy. */
class SimulationTest {

  private static final int FEW_SEEDS = 5;
  private static final long SHORT_NANOS = 15 * Scheduler.SECONDS;
  private static final long LONG_NANOS = 60 * Scheduler.SECONDS;

  /** The part of {@link SweepIT} that is quick enough for a plain {@code mvn verify}. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DEMO")
  void a_few_seeds_of_every_profile_break_no_promise(Profile profile) {
    Counters counters = sweep(profile, FEW_SEEDS);

    assertTrue(counters.committedEntries > 100 * FEW_SEEDS, "hardly anything was committed");
  }

  /** Runs the first seeds of a profile, and fails if one of them breaks a promise. */
  static Counters sweep(Profile profile, int seeds) {
    Counters counters = new Counters();
    LongStream.rangeClosed(1, seeds)
        .parallel()
        .mapToObj(seed ->
            Simulation.run(SimOptions.draw(seed, profile, 0, duration(seed)), Assembly.SOUND))
        .forEach(result -> {
          if (!result.isClean()) {
            fail(result.options().describe() + ": " + result.violation().get().getMessage());
          }
          synchronized (counters) {
            counters.add(result.counters());
          }
        });
    return counters;
  }

  @Test
  void addresses_that_change_amid_crashes_and_changes_of_members_break_no_promise() {
    int recorded = 0;
    for (long seed = 1; seed <= 20; seed++) {
      StringBuilder moves = new StringBuilder();
      for (int i = 1; i * 150L * Scheduler.MILLIS < SHORT_NANOS; i++) {
        moves.append(i * 150).append("ms move n").append(i % 3 + 1).append(';');
      }
      SimOptions options =
          SimOptions.draw(seed, Profile.CHURN, 3, SHORT_NANOS)
              .with(Intervention.parse(moves.toString()));
      List<String> trace = new ArrayList<>();

      Simulation.Result result = Simulation.trace(options, Assembly.SOUND, trace::add);

      assertTrue(result.isClean(), () -> options.describe() + ": " + result.violation());
      // Answers to the simulated operator begin with the leader's name.
      recorded += (int) trace.stream().filter(line -> line.matches(".* op +done: .*")).count();
    }
    assertTrue(recorded > 100, "only " + recorded + " moves were recorded");
  }

  @Test
  void half_applied_requests_whose_replies_are_lost_take_effect_once() {
    Counters counters = new Counters();
    for (long seed = 1; seed <= 20; seed++) {
      SimOptions options = SimOptions.draw(seed, Profile.NETWORK, 3, SHORT_NANOS);
      Simulation.Result result = Simulation.run(options, new RequestMutants.Sharing());

      assertTrue(result.isClean(), () -> options.describe() + ": " + result.violation());
      counters.add(result.counters());
    }
    assertTrue(counters.halfAppliedRequests > 5, "only " + counters.halfAppliedRequests);
  }

  private static long duration(long seed) {
    return seed % 20 == 0 ? LONG_NANOS : SHORT_NANOS;
  }

  @ParameterizedTest
  @EnumSource(Profile.class)
  void the_same_seed_gives_the_same_trace(Profile profile) {
    // The operator's servers spend much of a short run down or unfounded.
    long nanos = profile == Profile.OPERATOR ? LONG_NANOS : SHORT_NANOS;
    SimOptions options = SimOptions.draw(7, profile, 0, nanos);
    List<String> one = new ArrayList<>();
    List<String> other = new ArrayList<>();

    Simulation.Result traced = Simulation.trace(options, Assembly.SOUND, one::add);
    Simulation.trace(options, Assembly.SOUND, other::add);

    assertEquals(one, other);
    assertTrue(one.size() > 1_000, "only " + one.size() + " lines");
    assertEquals(
        traced.step(), Simulation.run(options, Assembly.SOUND).step(), "tracing changes the run");
  }

  @ParameterizedTest
  @EnumSource(
      value = Profile.class,
      names = {"CHURN", "CLOCK"})
  void traces_use_the_short_form_of_each_type(Profile profile) {
    Pattern recordInFull = Pattern.compile("\\b[A-Z]\\w+\\[");
    List<String> lines = new ArrayList<>();
    for (long seed = 1; seed <= 4; seed++) {
      Simulation.trace(SimOptions.draw(seed, profile, 0, SHORT_NANOS), Assembly.SOUND, lines::add);
    }

    assertEquals(List.of(), lines.stream().filter(recordInFull.asPredicate()).limit(5).toList());
    assertTrue(lines.stream().anyMatch(line -> line.contains("lease leases")), "nobody leases");
  }

  @Test
  void a_further_draw_in_one_component_does_not_shift_another() {
    Seeds seeds = new Seeds(7);
    long network = new Seeds(7).of("network").nextLong();

    seeds.of("disk").nextLong();
    seeds.of("disk").nextLong();

    assertEquals(network, seeds.of("network").nextLong());
    assertTrue(network != seeds.of("disk").nextLong());
    assertTrue(network != new Seeds(8).of("network").nextLong());
  }
}
