package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.ClockEvents.UnknownClocks;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.events.Cued.PointsCutOff;
import io.mq.ctl.chaos.events.DiskEvents.LastCalls;
import io.mq.ctl.chaos.events.DiskEvents.Loss;
import io.mq.ctl.chaos.events.DiskEvents.ManagedDisks;
import io.mq.ctl.chaos.events.DiskEvents.SupervisedDisk;
import io.mq.ctl.chaos.events.DiskEvents.Syncs;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Asks a system what has happened in a run. A cluster may have served earlier runs. */
public final class Witnesses {

  private Witnesses() {}

  /**
   * Adds what has happened since the start of the run, once the system has had its time to recover.
   *
   * @param clock converts the times of the system to those of the run
   */
  public static void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    missing(system, clock).forEach(log::add);
    disks(system, clock, log);
    clocks(system, clock, log);
    talks(system, clock, log);
  }

  /** Returns the nodes that are not up now. */
  public static List<MissingNode> missing(SystemUnderTest system, RunClock clock) {
    Set<NodeId> absent = system.absent();
    return system.status().nodes().stream()
        .filter(node -> node.condition() != Condition.UP)
        .map(node ->
            new MissingNode(
                clock.nanos(),
                node.id().toString(),
                node.condition() == Condition.DOWN,
                node.condition() == Condition.UNREACHABLE,
                absent.contains(node.id()),
                node.condition() == Condition.DOWN ? system.lastOutput(node.id()) : ""))
        .toList();
  }

  /** Reports what the supervisors have seen and done on the disks of other programs. */
  private static void disks(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    if (system.disks().isEmpty()) {
      return;
    }
    long startMillis = clock.start().toEpochMilli();
    String problem = "";
    try {
      for (var each : system.disks().get().records(startMillis).entrySet()) {
        String node = each.getKey().toString();
        log.add(new SupervisedDisk(clock.nanos(), node, each.getValue().unmodelled()));
        report(node, each.getValue(), startMillis, log);
      }
    } catch (ClusterException e) {
      problem = e.getMessage();
    }
    log.add(new ManagedDisks(clock.nanos(), problem));
  }

  private static void report(String node, DiskRecord record, long startMillis, EvidenceLog log) {
    for (DiskRecord.Syncs syncs : record.syncs()) {
      long time = TimeUnit.MILLISECONDS.toNanos(syncs.atMillis() - startMillis);
      log.add(new Syncs(time, node, syncs.count()));
    }
    for (DiskRecord.Trail trail : record.trails()) {
      log.add(
          new LastCalls(
              TimeUnit.MILLISECONDS.toNanos(trail.atMillis() - startMillis), node, trail));
    }
    for (PowerLoss loss : record.losses()) {
      long millis = loss.atMillis() - startMillis;
      log.add(new Loss(TimeUnit.MILLISECONDS.toNanos(millis), node, loss.at(millis)));
    }
  }

  /** Reports what the supervisors have done to the wall clocks of other programs. */
  private static void clocks(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    long startMillis = clock.start().toEpochMilli();
    try {
      for (NodeId node : system.nodes()) {
        system
            .clock(node)
            .map(record -> record.since(startMillis))
            .filter(record -> !record.moves().isEmpty())
            .map(record ->
                new MovedClock(
                    clock.nanos(),
                    node.toString(),
                    record.moves().size(),
                    (int) record.moves().stream().filter(ClockRecord.Move::wasRead).count(),
                    TimeUnit.MILLISECONDS.toNanos(record.peakMillis() - startMillis),
                    record.doubts()))
            .ifPresent(log::add);
      }
    } catch (ClusterException e) {
      log.add(new UnknownClocks(clock.nanos(), e.getMessage()));
    }
  }

  /** Reports which nodes of a sandbox have talked to which. */
  private static void talks(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    long startMillis = clock.start().toEpochMilli();
    system
        .machines()
        .flatMap(Machines::conversations)
        .ifPresent(all ->
            log.add(
                new Course.Talks(
                    clock.nanos(),
                    talks(all, it -> it.openedMillis() > 0),
                    talks(all, it -> it.dataMillis() >= startMillis),
                    talks(all, Conversation::asksInHttp))));
  }

  private static List<Course.Talk> talks(List<Conversation> all, Predicate<Conversation> test) {
    return all.stream().filter(test).map(it -> new Course.Talk(it.from(), it.to())).toList();
  }

  /** Reports the points that were counted since the run began. */
  public static void points(SystemUnderTest system, RunClock clock, EvidenceLog log) {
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
