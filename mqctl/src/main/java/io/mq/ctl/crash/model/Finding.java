package io.mq.ctl.crash.model;

import java.util.List;

/**
 * One cause of failing states.
 *
 * @param state the smallest of them that was found
 * @param reason what the check said of that state
 * @param states how many of the failing states it explains
 * @param cause equal for findings with the same cause, also in different runs
 * @param event such as "a kill" or "a power loss on ext4 or XFS"
 * @param lines the calls that matter, in order
 * @param advice a sentence with the fix, or with why no sync is one
 * @param isFixTried true if the advice is a sync that removed the failure from the log
 */
public record Finding(
    CrashState state,
    String reason,
    int states,
    String cause,
    String event,
    List<Line> lines,
    String advice,
    boolean isFixTried) {

  /** A call, by its index, and its part in the finding. */
  public record Line(int call, String text, String remark) {}

  /** Returns true if the command had promised nothing yet. */
  public boolean isBeforeOutput() {
    return state.isBeforeOutput();
  }

  Finding withStates(int count) {
    return new Finding(state, reason, count, cause, event, lines, advice, isFixTried);
  }
}
