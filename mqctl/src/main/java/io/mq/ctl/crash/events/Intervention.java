package io.mq.ctl.crash.events;

import java.util.Optional;

/**
 * What is done to a command while it is recorded.
 *
 * @param failure a call that fails
 * @param killAt all processes get SIGKILL once the log has this many calls, before the next one
 *     runs
 * @param notesReads whether the files that it reads are noted too, which slows it down
 */
public record Intervention(Optional<Failure> failure, int killAt, boolean notesReads) {

  public static final Intervention NONE =
      new Intervention(Optional.empty(), Integer.MAX_VALUE, false);
  public static final Intervention NOTE_READS =
      new Intervention(Optional.empty(), NONE.killAt, true);

  public static Intervention fail(Failure failure) {
    return new Intervention(Optional.of(failure), NONE.killAt, false);
  }

  public static Intervention kill(int calls, Optional<Failure> failure) {
    return new Intervention(failure, calls, false);
  }
}
