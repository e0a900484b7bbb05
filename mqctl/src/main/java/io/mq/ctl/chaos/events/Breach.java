package io.mq.ctl.chaos.events;

import io.mq.shared.check.Sentence;

/** Something wrong that a node has reported itself, or that an earlier release has recorded. */
public record Breach(Kind kind, Sentence sentence, long time) implements Observation {

  /** What went wrong; part of {@code verdict.json}. */
  public enum Kind {
    TWO_LEADERS,
    STATE_DIVERGED,
    COMMITTED_ENTRY_CHANGED,
    /** A node ended by itself, or broke the protocol. */
    PROGRAM_FAILED,
    /** A node ended by itself after a fault, and no restart policy started it again. */
    EXITED,
    /** Nothing was acknowledged any more, although no fault was active. */
    STALLED,
    /** No node starts again after a power loss. */
    UNRECOVERABLE,
    /** A node has logged a line that its cluster file declares to mean a bug. */
    BUG_LOGGED,
    /** A leader lacked entries that were committed in an earlier term. */
    LEADER_INCOMPLETE,
    TERM_FELL,
    VOTE_CHANGED,
    /** A node lost entries that it had committed. */
    COMMITTED_ENTRY_LOST,
    LEADER_WITHOUT_MAJORITY
  }
}
