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
 * @param hasKills false if the state of a kill is tested only because a power loss can leave it
 * @param lines the calls that matter, in order
 */
public record Explanation(
    CrashState state,
    Damage reason,
    List<CrashState> states,
    String cause,
    String pattern,
    boolean hasKills,
    List<Line> lines,
    Advice advice) {

  /**
   * A call, by its index, and its part in the finding.
   *
   * @param more how many further calls with this role are not listed
   */
  public record Line(int call, Role role, int more, Stop stop) {

    public Line(int call, Role role) {
      this(call, role, 0, Stop.NONE);
    }
  }

  /** What a call has to do with a finding. */
  public sealed interface Role {}

  public enum Plain implements Role {
    NONE,
    NOT_REACHED,
    LOST,
    ZEROED,
    LAST_TO_FIT,
    FAILS,
    DISCARDS_OLD
  }

  /** The bytes of a write from {@code from} up to {@code to} are lost, or read as zeros. */
  public record LostBytes(long from, long to, boolean areZeros) implements Role {}

  /** A write is lost from this byte on. */
  public record LostRest(long from) implements Role {}

  /** Whether the crash comes at a call. */
  public enum Stop {
    NONE,
    DURING,
    AFTER
  }

  /** Returns true if the advice is a sync that removed the failure from the log. */
  public boolean isFixTried() {
    return advice instanceof Advice.Sync;
  }

  /**
   * Returns the finding with other advice, to which the calls that were not reached add nothing.
   */
  public Explanation withAdvice(Advice other) {
    List<Line> made = lines.stream().filter(line -> line.call() < state.point()).toList();
    return new Explanation(state, reason, states, cause, pattern, hasKills, made, other);
  }

  /** Returns the finding with a remark on a call, unless it has one for that. */
  public Explanation with(Line line) {
    if (lines.stream().anyMatch(it -> it.call() == line.call())) {
      return this;
    }
    List<Line> all =
        Stream.concat(lines.stream(), Stream.of(line))
            .sorted(Comparator.comparingInt(Line::call))
            .toList();
    return new Explanation(state, reason, states, cause, pattern, hasKills, all, advice);
  }

  public Explanation withStates(List<CrashState> all) {
    return new Explanation(state, reason, all, cause, pattern, hasKills, lines, advice);
  }
}
