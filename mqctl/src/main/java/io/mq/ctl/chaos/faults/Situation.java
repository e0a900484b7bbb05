package io.mq.ctl.chaos.faults;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a storm tries to bring about in a system that elects a leader. The likeliest to show a bug
 * come first.
 */
public enum Situation {
  /** A leader is cut from its peers, but not from its clients. */
  CUT_LEADER,
  /** Random faults hit any node at any moment. */
  RANDOM,
  /** Leaders follow each other quickly, on slow links. */
  QUICK_LEADERS,
  /** A deposed leader with uncommitted writes takes part in an election. */
  STALE_LOG,
  /** All nodes lose power at once. */
  BLACKOUT,
  /** A node that has missed writes takes part in an election. */
  SHORT_LOG,
  /** Voters restart within an election. */
  VOTER_RESTART,
  /** Links fail in one direction, or between some nodes only. */
  PARTIAL_CUT,
  /** All nodes stop one by one, and the first of them return first. */
  STAGGERED_STOPS,
  /** A leader returns, and falls again while it replicates entries of its old term. */
  OLD_ENTRIES,
  /** Messages of a leader arrive after its term. */
  LATE_MESSAGES,
  /** A node falls far behind, and restarts as it catches up. */
  FAR_BEHIND,
  /** A member is replaced while links fail. */
  MEMBER_CHANGE;

  /** Returns the outages that it cannot do without, the harshest first. */
  public List<Outage> outages() {
    Outage cut = Outage.CUT_OFF;
    Outage kill = Outage.KILL;
    Outage slow = Outage.SLOW;
    return switch (this) {
      case CUT_LEADER, RANDOM, STALE_LOG, SHORT_LOG, PARTIAL_CUT -> List.of(cut);
      case QUICK_LEADERS, LATE_MESSAGES -> List.of(cut, slow);
      case BLACKOUT -> List.of(Outage.POWER_LOSS);
      case VOTER_RESTART -> List.of(kill, cut, slow, Outage.PAUSE);
      case OLD_ENTRIES, FAR_BEHIND -> List.of(kill, cut, slow);
      case STAGGERED_STOPS -> List.of(kill);
      case MEMBER_CHANGE -> List.of(kill, cut);
    };
  }

  /** Returns true if one of its faults must strike while a message is under way. */
  public boolean isRace() {
    return this == VOTER_RESTART || this == OLD_ENTRIES;
  }

  /** Returns the name of its storm, as {@code --only} takes it. */
  public String storm() {
    return "storm " + this;
  }

  /** Returns the kinds of its faults. */
  Stream<String> kinds() {
    return Stream.concat(
        outages().stream().map(Outage::word),
        Stream.of("membership").filter(_ -> this == MEMBER_CHANGE));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
