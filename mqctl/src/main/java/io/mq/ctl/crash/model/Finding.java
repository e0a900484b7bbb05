package io.mq.ctl.crash.model;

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
 * @param event such as "a kill" or "a power loss on ext4 or XFS"
 * @param lines the calls that matter, in order
 * @param advice a sentence with the fix, or with why no sync is one
 * @param isFixTried true if the advice is a sync that removed the failure from the log
 */
public record Finding(
    CrashState state,
    String reason,
    List<CrashState> states,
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

  /** Returns a key that is equal for findings that differ only in their files. */
  public String pattern() {
    Stream<String> calls =
        lines.stream()
            .filter(line -> !line.remark().isEmpty())
            .map(line -> line.text().split(" ", 2)[0])
            .distinct();
    return String.join(
        "\n",
        event,
        calls.toList().toString(),
        advice.replaceAll("(that becomes )?`.*`|\".*\"|\\d+", ""));
  }

  /**
   * Returns the finding with other advice, to which the calls that were not reached add nothing.
   */
  public Finding withAdvice(String sentence) {
    List<Line> made = lines.stream().filter(line -> line.call() < state.point()).toList();
    return new Finding(state, reason, states, cause, event, made, sentence, false);
  }

  /** Returns the finding of a kill as that of a power loss, which can leave the same state. */
  public Finding asPowerLoss() {
    List<Line> reworded =
        lines.stream()
            .map(
                line ->
                    new Line(
                        line.call(),
                        line.text(),
                        line.remark().replace("the command is killed", "the power fails")))
            .toList();
    return new Finding(
        state,
        reason,
        states,
        cause,
        event.replace("a kill", "a power loss"),
        reworded,
        advice,
        isFixTried);
  }

  /** Returns the finding with a remark on a call, unless it has one for that. */
  public Finding with(Line line) {
    List<Line> all =
        Stream.concat(
                lines.stream(),
                Stream.of(line)
                    .filter(_ -> lines.stream().noneMatch(it -> it.call() == line.call())))
            .sorted(Comparator.comparingInt(Line::call))
            .toList();
    return new Finding(state, reason, states, cause, event, all, advice, isFixTried);
  }

  public Finding withStates(List<CrashState> all) {
    return new Finding(state, reason, all, cause, event, lines, advice, isFixTried);
  }
}
