package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.ClockEvents.UnknownClocks;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.concurrent.TimeUnit;

/** Reports what the supervisors have done to the wall clocks of other programs. */
public final class ClockWitness implements Witness {

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    long startMillis = clock.start().toEpochMilli();
    try {
      for (NodeId node : system.nodes()) {
        system
            .clock(node)
            .map(record -> record.since(startMillis))
            .filter(record -> !record.moves().isEmpty())
            .map(
                record ->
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
}
