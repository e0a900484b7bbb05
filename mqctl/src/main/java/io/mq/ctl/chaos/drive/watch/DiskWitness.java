package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.DiskEvents.LastCalls;
import io.mq.ctl.chaos.events.DiskEvents.Loss;
import io.mq.ctl.chaos.events.DiskEvents.ManagedDisks;
import io.mq.ctl.chaos.events.DiskEvents.SupervisedDisk;
import io.mq.ctl.chaos.events.DiskEvents.Syncs;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import java.util.concurrent.TimeUnit;

/** Reports what the supervisors have seen and done on the disks of other programs. */
public final class DiskWitness implements Witness {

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
