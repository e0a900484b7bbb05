package io.mq.ctl.chaos.events;

import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import java.util.List;

/** What the supervisors have seen and done on the disks of other programs. */
public final class DiskEvents {

  private DiskEvents() {}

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
}
