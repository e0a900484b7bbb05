package io.mq.ctl.crash.judge.model;

import io.mq.ctl.os.disk.Loss;
import java.util.List;

/** The keys by which failing states are grouped. They hold no numbers of calls or files. */
final class Causes {

  private Causes() {}

  /** Returns a key that is equal for states that are not worth shrinking one by one. */
  static String likeness(CrashState state) {
    String kind = isTorn(state) && state.isAfterPowerLoss() ? "torn" : state.loss().label();
    return scope(state) + kind + ": " + state.replay().shape(culprit(state));
  }

  /** A kill that does harm after a write has the same cause as a torn write to that file. */
  static String ofKill(CrashState state) {
    return scope(state) + "not atomic: " + state.replay().shape(culprit(state));
  }

  static String withoutFix(CrashState state) {
    return isTorn(state)
        ? ofKill(state)
        : scope(state) + state.loss().label() + ": " + state.replay().shape(culprit(state));
  }

  static String ofFix(CrashState state, Fix fix) {
    return scope(state) + "no sync after: " + state.replay().shape(fix.call());
  }

  /** Returns true if a file has only some of what was written to it. */
  static boolean isTorn(CrashState state) {
    return List.of(Loss.CUT_WRITE, Loss.LATER_PAGES, Loss.OLD_PAGE, Loss.TORN_PAGE)
        .contains(state.loss());
  }

  /** Returns the first lost change of a name, else the last lost write, else the last call. */
  static int culprit(CrashState state) {
    Crash crash = state.crash();
    if (crash.losesNames()) {
      return crash.firstLostName();
    }
    List<Integer> lost = state.loss() == Loss.KILL ? List.of() : state.lost();
    return lost.isEmpty() ? state.point() - 1 : lost.getLast();
  }

  /** A note must never stand for a violation. */
  private static String scope(CrashState state) {
    return state.isOnlyPosix() ? "under POSIX, " : "";
  }
}
