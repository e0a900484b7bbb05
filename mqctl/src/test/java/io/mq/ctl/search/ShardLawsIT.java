package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.Cued.FaultMissed;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Replay;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The laws of shards, each of which has its own luck: together they are never better than the worst
 * of them, and OK only if their clusters have survived all that a whole search tries. With {@code
 * -Dshard.seeds=N}, they are tried on more systems.
 */
class ShardLawsIT {

  private static final Options OPTIONS = SimulatedSearch.options("", "");

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("shard.seeds", 6));
  }

  private static List<SimulatedSearch> shards(Model model, long seed, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(number ->
            new SimulatedSearch(model, 100 * seed + number, OPTIONS.in(new Shard(number, count)))
                .call(Stories.HOURS))
        .toList();
  }

  private static SimulatedSearch merged(Model model, List<SimulatedSearch> shards) {
    Replay replay = new Replay(TrialKeys::accepting);
    shards.forEach(it -> replay.add(new Entry.OfShard(it.entries())));
    return new SimulatedSearch(model, 0, OPTIONS).from(replay.conclusions());
  }

  private static List<SimulatedSearch.Running> jobs(List<SimulatedSearch> searches) {
    return searches.stream().flatMap(it -> it.jobs.stream()).toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_bug_is_found_by_some_shard_and_stays_a_violation(long seed) {
    Model model = DrawnSystems.draw(seed, false);

    List<SimulatedSearch> shards = shards(model, seed, 2 + (int) seed % 4);

    assertTrue(shards.stream().anyMatch(it -> it.status() == Status.VIOLATION), model.name);
    assertEquals(Status.VIOLATION, merged(model, shards).status(), model.name);
    assertEquals(
        shards.stream().mapToInt(it -> it.progress().findings().size()).sum(),
        merged(model, shards).progress().findings().size());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_sound_system_is_ok_with_all_shards_and_without_none(long seed) {
    Model model = DrawnSystems.draw(seed, false).fixed();
    model.flakiness = 0;
    model.collisions = 0;

    List<SimulatedSearch> shards = shards(model, seed, 2 + (int) seed % 4);

    SimulatedSearch whole = merged(model, shards);
    assertEquals(Status.OK, whole.status(), whole.verdict());
    DrawnSystems.assertHasTriedAll(model, jobs(shards));
    for (SimulatedSearch absent : shards) {
      List<SimulatedSearch> others = shards.stream().filter(it -> !it.equals(absent)).toList();
      assertNotEquals(Status.OK, merged(model, others).status(), model.name);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shards_that_choose_different_samples_of_many_requests_still_cover_the_plan(long seed) {
    Random random = new Random(seed * 7_919);
    List<SimulatedSearch> shards = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      Options options = OPTIONS.in(new Shard(number, 3));
      shards.add(new SimulatedSearch(crowded(seed, random), number, options).call(Stories.HOURS));
    }

    SimulatedSearch whole = merged(crowded(seed, random), shards);

    assertEquals(Status.OK, whole.status(), whole.verdict());
  }

  /** Each shard sees the same commands, but another one is the rarest. */
  private static Model crowded(long seed, Random random) {
    Model model =
        new Model("crowded", seed % 2 == 0 ? 150 : 1_500)
            .service("db", 1, true)
            .service("web", 1, false);
    for (String command : List.of("GET", "SET", "DEL", "INCR", "DECR", "HGET", "HSET", "SADD")) {
      model.at("n1", random.nextLong(20, 100), "reply " + command + " on 6379 to web");
    }
    return model;
  }

  @Test
  void a_point_that_only_one_shard_has_seen_is_tried_before_the_verdict_is_ok() {
    for (int seer = 1; seer <= 3; seer++) {
      Model usual = Stories.soundShop();
      Model lucky = Stories.soundShop().at("n1", 500, "reply REFUND on 5432 to web");
      List<SimulatedSearch> shards = new ArrayList<>(shards(usual, 1, 3));
      shards.set(seer - 1, shards(lucky, 1, 3).get(seer - 1));

      SimulatedSearch whole = merged(lucky, shards);
      boolean wasTried = struck(jobs(shards), "REFUND");

      assertEquals(wasTried, whole.status() == Status.OK, whole.verdict());
      assertEquals(Status.OK, whole.call(Stories.HOURS).status(), whole.verdict());
      assertEquals(!wasTried, struck(whole.jobs, "REFUND"), "the whole search does the rest");
    }
  }

  private static Model replicas(long unsyncedInCatchUp) {
    List<String> call = List.of("create wal.tmp after rename");
    return new Model("replicas", 0)
        .nodes(3)
        .with(it -> it.elects = true)
        .at("n1 n2 n3", Model.Occasion.WORK, 500, 0, call)
        .at("n1 n2 n3", Model.Occasion.CATCH_UP, 0, unsyncedInCatchUp, call)
        .at("n1 n2 n3", Model.Occasion.RESTART, 0, 0, List.of("request on 7001 to n1"));
  }

  /** One shard also meets unsynced data at a routine call, and a greeting without any restart. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void what_only_one_shard_knows_about_a_common_point_is_covered_too(int seer) {
    Model lucky =
        replicas(100)
            .at("n1 n2 n3", Model.Occasion.PHANTOM, 40_000, 0, List.of("request on 7001 to n1"));
    List<SimulatedSearch> shards = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      Model model = number == seer ? lucky : replicas(0);
      shards.add(
          new SimulatedSearch(model, number, OPTIONS.in(new Shard(number, 3))).call(Stories.HOURS));
    }

    SimulatedSearch whole = merged(lucky, shards);

    assertEquals(List.of(), whole.progress().open().stream().map(Attempt::key).toList());
    assertEquals(Status.OK, whole.status(), whole.verdict());
  }

  /** A node rewrites its file regularly, but only by chance while it catches up. */
  @ParameterizedTest
  @MethodSource("seeds")
  void routine_calls_that_fall_into_the_catch_up_of_only_some_shards_are_covered(long seed) {
    Random random = new Random(seed * 7_919);
    List<String> calls =
        List.of("create wal.tmp after rename", "write wal.tmp after create", "sync . after rename");
    Model model =
        new Model("replicas", 0)
            .nodes(3)
            .with(it -> it.elects = true)
            .at("n1 n2 n3", Model.Occasion.WORK, 500, 0, calls);
    int count = random.nextInt(2, 5);
    int seer = random.nextInt(count) + 1;
    List<SimulatedSearch> shards = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      boolean hasLuck = number == seer || random.nextInt(4) == 0;
      shards.add(
          new SimulatedSearch(model, number, OPTIONS.in(new Shard(number, count)))
              .rewriting((script, run) -> withRareCatchUp(script, run, hasLuck))
              .call(Stories.HOURS));
    }

    SimulatedSearch whole = merged(model, shards);

    assertTrue(
        whole.progress().plan().catalog.all().stream()
            .anyMatch(it -> it.occasion() == KnownPoint.Occasion.CATCHING_UP));
    assertEquals(List.of(), whole.progress().open().stream().map(Attempt::key).toList());
  }

  /** Lets each point come once after a plain long outage, and only in a lucky shard. */
  private static Result withRareCatchUp(Task.Script script, Result run, boolean hasLuck) {
    if (script.moves().stream().noneMatch(it -> it.aim().isEmpty() && it.forMillis() >= 10_000)) {
      return run;
    }
    Result.Sights seen = run.sights();
    boolean isLucky = hasLuck && script.moves().stream().allMatch(it -> it.aim().isEmpty());
    return new Result(
        run.outcome(),
        run.isWell(),
        run.isStarved(),
        run.tookMillis(),
        run.faults(),
        run.tests(),
        new Result.Sights(
            seen.points().stream()
                .filter(_ -> isLucky)
                .map(it ->
                    new PointReached(it.time(), it.node(), it.point(), 1, it.time(), 0, false))
                .toList(),
            false,
            seen.starts(),
            seen.readyNanos(),
            seen.loadEndNanos(),
            false,
            seen.ended(),
            seen.empty(),
            seen.topology()),
        run.observed());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void points_that_their_shard_has_given_up_are_not_open_again(long seed) {
    Model model = Stories.soundShop();
    for (String command : List.of("PING", "AUTH", "HELLO")) {
      model.at("n1", 400, "reply " + command + " on 5432 to web");
    }
    List<SimulatedSearch> shards = new ArrayList<>();
    for (int number = 1; number <= 2; number++) {
      shards.add(
          new SimulatedSearch(model, 10 * seed + number, OPTIONS.in(new Shard(number, 2)))
              .rewriting(ShardLawsIT::withoutGreetings)
              .call(Stories.HOURS));
    }

    assertEquals(List.of(), merged(model, shards).progress().open());
  }

  /** Lets three of the points come only in runs without faults. */
  private static Result withoutGreetings(Task.Script script, Result run) {
    boolean waitsForOne =
        script.moves().stream()
            .flatMap(it -> it.aim().stream())
            .anyMatch(it -> it.point().matches("reply (PING|AUTH|HELLO) .*"));
    if (!waitsForOne) {
      return run;
    }
    Result.Sights seen = run.sights();
    return new Result(
        run.outcome(),
        true,
        false,
        run.tookMillis(),
        new Result.Faults(List.of(), List.of(new FaultMissed(0, 0, true, "never came")), false, 0),
        run.tests(),
        new Result.Sights(
            seen.points().stream()
                .filter(it -> !it.point().name().matches("reply (PING|AUTH|HELLO) .*"))
                .toList(),
            false,
            seen.starts(),
            seen.readyNanos(),
            seen.loadEndNanos(),
            false,
            seen.ended(),
            seen.empty(),
            seen.topology()),
        run.observed());
  }

  private static boolean struck(List<SimulatedSearch.Running> jobs, String point) {
    return jobs.stream()
        .flatMap(it -> it.result().stream())
        .flatMap(it -> it.faults().begun().stream())
        .anyMatch(it -> it.point().contains(point));
  }
}
