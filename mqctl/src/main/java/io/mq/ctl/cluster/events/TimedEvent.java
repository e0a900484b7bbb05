package io.mq.ctl.cluster.events;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * An event with its time.
 *
 * @param nanos since the epoch. In the folder of a run, they count from the start of that run
 */
public record TimedEvent(long nanos, ClusterEvent event) {

  public static TimedEvent of(Instant at, ClusterEvent event) {
    return new TimedEvent(epochNanos(at), event);
  }

  public static long epochNanos(Instant at) {
    return ChronoUnit.NANOS.between(Instant.EPOCH, at);
  }

  public static TimedEvent now(ClusterEvent event) {
    return of(Instant.now(), event);
  }

  /** Returns the time of an event that counts from the epoch. */
  public Instant at() {
    return Instant.EPOCH.plusNanos(nanos);
  }
}
