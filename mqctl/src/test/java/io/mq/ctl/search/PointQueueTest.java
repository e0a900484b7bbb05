package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.Offers;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.point.Point;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How the attempts of a search are put into rounds. */
class PointQueueTest {

  private static final int ROUND = 24;

  /** Returns the queue of a search that kills one node before each of three calls. */
  private static PointQueue queue() {
    Grid grid =
        new Grid(
            List.of(new Service(new NodeId(1), "db", "db", "db", true, true)),
            new Traits(1, Offers.of(Need.PROCESSES, Need.SANDBOX, Need.DISKS), true));
    Pace pace = Pace.of(0, 0);
    Selection kills = new Selection(List.of("kill"), List.of());
    Search.Settings settings = new Search.Settings(kills, 1, 0, 1, 1, false, Path.of("runs"));
    List<KnownPoint> points =
        Stream.of("unlink a after sync", "unlink b after sync", "unlink c after sync")
            .map(
                name ->
                    new KnownPoint(
                        "db",
                        Point.named(name),
                        List.of("n1"),
                        9,
                        KnownPoint.Origin.WORK,
                        List.of(),
                        "",
                        1_000))
            .toList();
    return new PointQueue(
        PointProgress.start(Progress.start(1, List.of()).with(pace)),
        new Planner(grid, settings, pace, new PlainOutages(Map.of(), pace)),
        new PointCatalog(new PointCatalog.Saved(points, List.of(), false), grid, pace));
  }

  @Test
  void the_attempts_of_a_round_that_proved_nothing_are_repeated_one_by_one() {
    PointQueue queue = queue();
    List<Attempt> round = Ambush.attempts(queue.peek(ROUND));
    assertEquals(3, round.size());
    round.forEach(attempt -> queue.record(attempt, PointProgress.State.UNCLEAR, "a doubt"));

    for (Attempt attempt : round) {
      List<Attempt> again = Ambush.attempts(queue.peek(ROUND));
      assertEquals(List.of(attempt.key()), again.stream().map(Attempt::key).toList());
      queue.record(attempt, PointProgress.State.PASSED, "");
    }

    assertEquals(List.of(), queue.open(false));
  }
}
