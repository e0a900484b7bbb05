package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reports what the supervisors have seen and done on the disks of other programs. */
public final class DiskWitness implements Witness {

  /**
   * The faults of the disks are mqctl's to inject, and not those of the nodes.
   *
   * @param problem why the supervisors could not be asked, or empty
   */
  public record ManagedDisks(long time, String problem) implements Observation {}

  /**
   * A node that ran under a supervisor.
   *
   * @param unmodelled why a power loss could not drop all that a real one might
   */
  public record SupervisedDisk(long time, String node, List<String> unmodelled)
      implements Observation {}

  /** The number of syncs in the {@link DiskRecord#PERIOD_MILLIS} from that time on. */
  public record Syncs(long time, String node, int count) implements Observation {}

  /** What a node has lost. {@link PowerLoss#atMillis} counts from the start of the run. */
  public record Loss(long time, String node, PowerLoss loss) implements Observation {}

  /** The last calls of a node before a fault, an error or its end. */
  public record LastCalls(long time, String node, DiskRecord.Trail trail) implements Observation {}

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    if (system.disks().isEmpty()) {
      return;
    }
    long startMillis = clock.start().toEpochMilli();
    String problem = "";
    try {
      system
          .disks()
          .get()
          .records(startMillis)
          .forEach(
              (node, record) -> {
                log.add(new SupervisedDisk(clock.nanos(), node.toString(), record.unmodelled()));
                report(node.toString(), record, startMillis, log);
              });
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
}
