package io.mq.ctl.chaos.search.loop;

/** The choices that a search would be correct without. Only the simulation turns one off. */
public enum Heuristic {
  /** Rare points go first, because ordinary tests have seldom run the code around them. */
  RAREST_FIRST,
  /**
   * The kinds of faults take turns, each with its rarest point, so that all begin in the first
   * minutes.
   */
  FAULTS_IN_TURN,
  /** The syncs that have the most to lose are failed first. */
  LARGEST_SYNC_FIRST,
  /** A start that does the same to many files has one point for that. */
  FOLDED_LOOPS,
  /**
   * One long outage serves many points: a node that is killed while it catches up is still behind.
   */
  CHAINED_CATCH_UP,
  /** The trial to which the evidence of a failed round points is repeated first. */
  SUSPECT_FIRST,
  /** The table begins with the services that others connect to, and with the likeliest outages. */
  DEPENDENCIES_FIRST,
  /** The kinds of work get unequal shares of the time. */
  WEIGHTED_SHARES,
  /** With a built-in workload, many attempts share one cluster and one check. */
  ROUNDS,
  /** A fault at a point is followed by a power loss, since damage shows only at the next start. */
  RESTART_TO_CHECK,
  /** On one node, the trials of a round share that power loss. */
  SHARED_CHECK,
  /** A finding that does not repeat is tried with what its cluster had seen before. */
  EARLIER_TRIALS,
  /** An exit is repeated and compared without waiting for a slow suite. */
  EXIT_WITHOUT_TESTS,
  /** The first finding is confirmed before anything else is tried. */
  CONFIRM_FIRST,
  /** Short trials go on while a finding waits for a long one to end. */
  FILL_GAPS,
  /** Tests that have ridden out all outages so far are not waited for until the limit. */
  SHORT_FIRST_LIMIT,
  /** A case that has failed once under a plain outage may have been unlucky, and gets more runs. */
  RETRY_SINGLE_FAILURE,
  /** After a long outage, a fault waits until the returning node has much unsynced data. */
  UNSYNCED_STAKE,
  /** One run without faults lasts for over a minute, to see the points that timers bring. */
  MINUTE_OF_CALM,
  /** One of several equal replicas stands for the others. */
  SHARED_CELLS,
  /** Several clusters work side by side while the machine has room. */
  SIDE_BY_SIDE
}
