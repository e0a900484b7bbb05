package io.mq.ctl.crash.events;

import java.util.Optional;

/** What is done to a command while it is recorded. */
public sealed interface Intervention {

  record None() implements Intervention {}

  /** As with none, but the files that it reads are noted too, which slows it down. */
  record NoteReads() implements Intervention {}

  /** One call fails. */
  record Fail(Failure failure) implements Intervention {}

  /**
   * All processes get SIGKILL once the log has this many calls, before the next one runs.
   *
   * @param failure a call that fails before that
   */
  record Kill(int calls, Optional<Failure> failure) implements Intervention {}
}
