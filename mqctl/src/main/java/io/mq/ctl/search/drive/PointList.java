package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.launch.Testbed;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.trial.Site.Use;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The points that a load reaches, at work and while each node recovers from a kill.
 *
 * @param isComplete false if there were more than can be counted
 */
public record PointList(RunResult run, List<Row> rows, boolean isComplete) {

  /**
   * A point of one node.
   *
   * @param isOfRecovery whether it first came after a kill
   */
  public record Row(String node, Point point, long count, boolean isOfRecovery) {

    private Row plus(Row other) {
      return new Row(
          node, point.merge(other.point), count + other.count, isOfRecovery && other.isOfRecovery);
    }
  }

  /**
   * Runs the load on a temporary cluster.
   *
   * @throws ClusterException if the points of such a cluster cannot be seen
   */
  public static PointList of(
      ChaosLauncher launcher, Choices choices, long millis, Path runs, Consumer<String> log)
      throws IOException {
    choices.isLight = true; // The points are those that a search would reach.
    Trial draft = choices.trial(runs, "points");
    Grid grid = Grid.of(draft);
    if (!grid.layout().hasPoints()) {
      throw ClusterException.usage(Grid.NO_POINTS);
    }
    List<Move> kills = new ArrayList<>();
    for (Service service : grid.layout().targets()) {
      if (service.fits().contains(Outage.KILL)) {
        kills.add(
            Move.after(
                kills.isEmpty() ? millis : Pace.SETTLE_MILLIS, Outage.KILL, service.selector(), 0));
      }
    }
    long comebackMillis = draft.limits().patience().recoveryMillis();
    Schedule schedule =
        grid.plan(kills, comebackMillis, kills.isEmpty() ? millis : Pace.SETTLE_MILLIS);
    try (Testbed testbed = launcher.open(draft.with(grid.equipment(true)), log)) {
      Use use = new Use(true, false, 0, false, new UsualErrors(), Optional.empty(), false);
      return read(testbed.run(draft.with(schedule), use, log), grid);
    }
  }

  private static PointList read(RunResult run, Grid grid) {
    Evidence evidence = run.verdict().facts().evidence();
    long killNanos =
        evidence.all(Cued.FaultBegun.class).stream()
            .mapToLong(Cued.FaultBegun::time)
            .min()
            .orElse(Long.MAX_VALUE);
    List<Row> rows =
        evidence.all(Cued.PointReached.class).stream()
            .map(each ->
                new Row(
                    grid.layout().service(each.node()).name(),
                    each.point(),
                    each.count(),
                    each.time() > killNanos))
            .collect(
                Collectors.toMap(
                    row -> List.of(row.node(), row.point().name()),
                    row -> row,
                    Row::plus,
                    LinkedHashMap::new))
            .values()
            .stream()
            .sorted(Comparator.comparing(Row::node).thenComparing(row -> row.point().kind()))
            .toList();
    return new PointList(run, rows, evidence.last(Cued.PointsCutOff.class).isEmpty());
  }
}
