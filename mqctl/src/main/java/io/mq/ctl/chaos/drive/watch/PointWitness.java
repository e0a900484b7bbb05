package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.events.Cued.PointsCutOff;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.os.point.Points;
import java.time.Instant;

/** Reports the points that the nodes have reached. */
public final class PointWitness {

  private PointWitness() {}

  /** Reports the points that were counted since the run began. */
  public static void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    if (system.points().isEmpty() || system.ownFailure().isPresent()) {
      return;
    }
    Points.Report report = system.points().get().report();
    for (Points.Count each : report.counts()) {
      // The time is rounded up, so that a point never seems to come before its cause.
      long time = clock.nanosOf(Instant.ofEpochMilli(each.firstMillis() + 1));
      long lastTime = time + (each.lastMillis() - each.firstMillis()) * 1_000_000;
      log.add(
          new PointReached(
              time,
              each.node(),
              each.point(),
              each.count(),
              lastTime,
              each.gapMillis(),
              each.isStarting()));
    }
    if (!report.isComplete()) {
      log.add(new PointsCutOff(clock.nanos()));
    }
  }
}
