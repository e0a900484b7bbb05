package io.mq.ctl.crash.judge.model;

import java.util.List;

/** What can be done about a finding. Calls are given by their indexes. */
public sealed interface Advice {

  /** Advice that needs no details. */
  enum Plain implements Advice {
    FAILS_AT_START,
    OUT_OF_TIME,
    TOO_MANY_CAUSES,
    ACCEPT_APPEND,
    ASK_PROGRAM
  }

  /** A kill after the first call does harm until the last is made. That is -1 if none was found. */
  record Atomic(int first, int last) implements Advice {}

  /** A sync after a call has removed the failure from the log. */
  record Sync(int call, boolean isOfFile, List<Target> targets) implements Advice {}

  /**
   * What to sync.
   *
   * @param path empty if it has only a random name
   * @param isLater whether it gets that path only after the call
   */
  record Target(String path, boolean isLater) {}

  /** No single sync removes the failure. */
  record NoSync(int call, Why why) implements Advice {}

  enum Why {
    ZEROS,
    SEVERAL_CALLS,
    OVERWRITE,
    CRASH_DURING_CALL
  }

  /** A sync helps at none of the places that were tried. */
  record PartlyTried(int tried, int places) implements Advice {}

  /** The command did not cope with failed calls, and made this print afterwards, or -1. */
  record Unhandled(List<Integer> calls, int print) implements Advice {}

  /** The state passes without these files. */
  record Remove(List<String> files) implements Advice {}
}
