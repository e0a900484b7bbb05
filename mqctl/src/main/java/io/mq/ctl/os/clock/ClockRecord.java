package io.mq.ctl.os.clock;

import java.util.List;

/**
 * What has happened to the clock of a node.
 *
 * @param moves the latest faults, oldest first
 * @param peakMillis the latest time that the clock showed before a change; 0 if it never changed
 * @param doubts why a program may have met both the moved and the real time
 */
public record ClockRecord(List<Move> moves, long peakMillis, List<String> doubts) {

  /**
   * A fault of the clock.
   *
   * @param fault its id on the node
   * @param atMillis its beginning on the machine's clock
   * @param wasRead whether the node has read the clock while the fault was active
   */
  public record Move(String fault, long atMillis, boolean wasRead) {}

  /** Returns the record without the faults that began before a time of the machine's clock. */
  public ClockRecord since(long millis) {
    return new ClockRecord(
        moves.stream().filter(move -> move.atMillis() >= millis).toList(), peakMillis, doubts);
  }

  /** Returns true if the node has read its clock during a fault. */
  public boolean wasRead(String fault) {
    return moves.stream().anyMatch(move -> move.fault().equals(fault) && move.wasRead());
  }
}
