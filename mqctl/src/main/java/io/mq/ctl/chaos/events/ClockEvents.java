package io.mq.ctl.chaos.events;

import java.util.List;

/** What the supervisors have done to the wall clocks of other programs. */
public final class ClockEvents {

  private ClockEvents() {}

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
}
