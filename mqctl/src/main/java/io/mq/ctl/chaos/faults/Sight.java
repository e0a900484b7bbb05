package io.mq.ctl.chaos.faults;

import java.util.Locale;

/**
 * A situation that bugs of consensus are known to need, and that a storm counts when it sees one.
 */
public enum Sight {
  /** Messages to or from a node were lost while it was catching up. */
  LOSSY_CATCH_UP,
  /** The leader was lost while the logs ended at a snapshot, and one node was behind. */
  EMPTY_LOG_ELECTION,
  /** A transfer of the leadership was accepted while its target was under a fault. */
  DISTURBED_TRANSFER,
  TORN_WRITE,
  /** A node was restarted while its log ended at a snapshot. */
  EMPTY_LOG_RESTART,
  /** A deposed leader was restarted before any write had followed its return. */
  DEPOSED_RESTART,
  LOSSY_ELECTION,
  /** Another node led after a transfer. */
  TRANSFER,
  /** A node has logged that it installed a snapshot. */
  INSTALLED_SNAPSHOT,
  /** A node has reported a last entry that a later leader then replaced. */
  TRUNCATED_LOG,
  DELETED_KEY,
  REPEATED_WRITE,
  LARGE_VALUE;

  /**
   * How often it was seen.
   *
   * @param isPossible false if the user must add something first
   */
  public record Count(Sight sight, int times, boolean isPossible) {

    public Count plus(Count other) {
      return new Count(sight, times + other.times, isPossible || other.isPossible);
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
