package io.mq.ctl.chaos.judge.tests;

/** Why a run of a command has the end that it has. */
public sealed interface Detail {

  /** No named case has decided it. */
  record Exited(int code) implements Detail {}

  /** The worst of so many failed cases. */
  record CaseFailed(String name, int failures) implements Detail {}

  record AllSkipped(int cases) implements Detail {}

  /** A case was skipped after the faults, although it had passed before them. */
  record NewlySkipped(String name) implements Detail {}

  record Cached(ResultCache cache) implements Detail {}

  /** It was killed at its time limit, such as {@code 2m}. */
  record TimedOut(String limit) implements Detail {}

  /** It could not be started; the error is that of the operating system or of the host. */
  record NotStarted(String error) implements Detail {}

  /** The details without fields. */
  enum Plain implements Detail {
    NO_NODE_REACHED,
    NO_REPORT,
    REPORT_CUT,
    KILLED,
    RUN_ENDED
  }
}
