package io.mq.ctl.crash.events;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One run of a command.
 *
 * @param exitCode valid if it has ended by itself
 * @param isHit whether the intervention took place
 * @param gap why the log is incomplete, so that no state may be made from it
 * @param refused the ways to write that the command asked for and was denied, such as io_uring
 * @param journalsOverlap whether it changed folders on two file systems with no sync in between
 * @param reads for each inode that it opened for reading, also through a link, how many calls came
 *     before; if that was asked for
 */
public record Recording(
    CallLog log,
    End end,
    int exitCode,
    boolean isHit,
    Optional<String> gap,
    List<String> refused,
    boolean journalsOverlap,
    Map<Integer, Integer> reads,
    Outside outside) {

  public enum End {
    EXITED,
    /** The first process exited, and those that it left behind were killed. */
    LEFT_PROCESSES,
    KILLED,
    TIMED_OUT
  }

  /** Returns the exit code, unless the command had to be killed. */
  public OptionalInt exit() {
    return end == End.EXITED || end == End.LEFT_PROCESSES
        ? OptionalInt.of(exitCode)
        : OptionalInt.empty();
  }
}
