package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.faults.Combination;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.support.finding.Status;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Applications that are drawn from seeds, and what must hold for a search of each. */
public final class DrawnSystems {
  private DrawnSystems() {}

  /** Its bug needs two answers of an outage of its database, and knows no outage by name. */
  static Model draw(long seed, boolean isSlow) {
    SplittableRandom dice = new SplittableRandom(seed);
    List<List<OutagePart>> pairs = Combination.pairs();
    List<OutagePart> needed = pairs.get(dice.nextInt(pairs.size()));
    Model model =
        Models.application(
            "seed " + seed + ", " + needed,
            isSlow ? dice.nextLong(10_000, 40_000) : dice.nextLong(100, 3_000),
            dice.nextInt(1, 4));
    model.startMillis = dice.nextLong(2_000, 15_000);
    model.restartMillis = dice.nextLong(200, 3_000);
    model.processors = dice.nextDouble(0.1, 0.8);
    model.failsInOutage = dice.nextBoolean();
    model.speaksHttp = dice.nextBoolean();
    model.flakiness = dice.nextInt(3) == 0 ? dice.nextDouble(0.05) : 0;
    model.collisions = dice.nextInt(8) == 0 ? dice.nextDouble(0.2) : 0;
    model.noticeMillis = dice.nextInt(5) == 0 ? dice.nextLong(183_000) : 0;
    return model.bug(
        dice.nextBoolean() ? Model.Effect.EXITS : Model.Effect.DAMAGE,
        (hit, _, _) ->
            hit.node().equals("n1") && needed.stream().allMatch(hit.move().outage()::has));
  }

  /** Searches the system of a seed with its bug and without it. */
  public static void check(long seed) {
    Model buggy = draw(seed, false);
    SimulatedSearch found = search(buggy, seed).callUntilViolation(Stories.HOURS);
    assertEquals(Status.VIOLATION, found.status(), buggy.name);
    Recount.check(found);

    Model model = draw(seed, false).fixed();
    SimulatedSearch sound = search(model, seed).call(Stories.HOURS);
    Recount.check(sound);
    assertNotEquals(Status.VIOLATION, sound.status(), model.name);
    assertTrue(sound.progress().isFinished(), model.name);
    assertTrue(sound.status() == Status.OK || model.flakiness + model.collisions > 0, model.name);
    if (sound.status() == Status.OK) {
      assertHasTriedAll(model, sound.jobs);
    }
  }

  private static SimulatedSearch search(Model model, long seed) {
    return new SimulatedSearch(model, seed, SimulatedSearch.options("", ""));
  }

  /** Asks the clusters what they have survived, and not the search. */
  static void assertHasTriedAll(Model model, List<SimulatedSearch.Running> jobs) {
    List<FaultBegun> survived =
        jobs.stream()
            .flatMap(it -> it.result().stream())
            .filter(Result::isWell)
            .flatMap(it -> it.faults().begun().stream())
            .toList();
    for (Outage outage : Outage.ofTable()) {
      assertTrue(
          survived.stream()
              .anyMatch(it -> it.name().equals(outage.word()) && it.nodes().contains("n1")),
          model.name + ": " + outage);
    }
    for (Model.Spot spot : model.spots) {
      if (spot.occasion() == Model.Occasion.WORK && spot.point().kind() == Point.Kind.MESSAGE) {
        assertEquals(
            spot.nodes().contains("n1")
                ? Set.of("kill", "reset", "pause")
                : Set.of("kill", "reset", "pause", "restart"),
            survived.stream()
                .filter(it -> it.point().equals(spot.point().name()))
                .map(FaultBegun::name)
                .collect(Collectors.toSet()),
            model.name + ": " + spot);
      }
    }
  }
}
