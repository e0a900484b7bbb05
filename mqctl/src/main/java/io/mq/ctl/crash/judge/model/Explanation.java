package io.mq.ctl.crash.judge.model;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One cause of failing states.
 *
 * @param state the smallest of them that was found
 * @param reason what the check said of that state
 * @param states the failing states that it explains
 * @param cause equal for findings with the same cause, also in different runs
 * @param pattern equal for findings that differ only in their files
 * @param event such as "a kill" or "a power loss on ext4 or XFS"
 * @param lines the calls that matter, in order
 * @param advice a sentence with the fix, or with why no sync is one
 * @param isFixTried true if the advice is a sync that removed the failure from the log
 */
public record Explanation(
    CrashState state,
    String reason,
    List<CrashState> states,
    String cause,
    String pattern,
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

  /**
   * Returns the finding with other advice, to which the calls that were not reached add nothing.
   */
  public Explanation withAdvice(String sentence) {
    List<Line> made = lines.stream().filter(line -> line.call() < state.point()).toList();
    return new Explanation(state, reason, states, cause, pattern, event, made, sentence, false);
  }

  /** Returns the finding with a remark on a call, unless it has one for that. */
  public Explanation with(Line line) {
    List<Line> all =
        Stream.concat(
                lines.stream(),
                Stream.of(line)
                    .filter(_ -> lines.stream().noneMatch(it -> it.call() == line.call())))
            .sorted(Comparator.comparingInt(Line::call))
            .toList();
    return new Explanation(state, reason, states, cause, pattern, event, all, advice, isFixTried);
  }

  public Explanation withStates(List<CrashState> all) {
    return new Explanation(state, reason, all, cause, pattern, event, lines, advice, isFixTried);
  }
}
