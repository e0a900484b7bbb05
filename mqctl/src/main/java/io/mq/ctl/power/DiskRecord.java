package io.mq.ctl.power;

import java.util.List;

/**
 * What a supervisor has seen and done, oldest first.
 *
 * @param unmodelled why a power loss could not drop all that a real one might
 */
public record DiskRecord(List<Syncs> syncs, List<PowerLoss> losses, List<String> unmodelled) {

  /** The length of the periods in which syncs are counted. */
  public static final long PERIOD_MILLIS = 100;

  /** The number of syncs in the period that begins at a time since the epoch. */
  public record Syncs(long atMillis, int count) {}
}
