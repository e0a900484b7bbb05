package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reports what the supervisors have done to the wall clocks of other programs. */
public final class ClockWitness implements Witness {

  /**
   * A clock that faults have moved.
   *
   * @param movesRead the moves during which the node has read it
   * @param peakTime the latest time of the run that it showed before a change
   * @param doubts why a program may have met both the moved and the real time
   */
  public record MovedClock(
      long time, String node, int moves, int movesRead, long peakTime, List<String> doubts)
      implements Observation {}

  /** The supervisors could not be asked. */
  public record UnknownClocks(long time, String problem) implements Observation {}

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
