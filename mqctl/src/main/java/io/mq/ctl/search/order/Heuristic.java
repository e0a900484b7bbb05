package io.mq.ctl.search.order;

/**
 * The choices that only make a search quicker. The simulation turns each off, and keeps it only
 * while all its systems together are clearly slower without it.
 */
public enum Heuristic {
  /** Rare points and large syncs go first, because ordinary tests say the least about them. */
  RISKIEST_FIRST,
  /** The kinds of faults take turns at the points, so that all begin in the first minutes. */
  FAULTS_IN_TURN,
  /**
   * The trials of a round share what is slow: the restart that checks them, or the long outage
   * after which a node catches up.
   */
  SHARED_RESTARTS,
  /** The table begins with the services that others connect to. */
  DEPENDENCIES_FIRST,
  /** The kinds of work get unequal shares of the time. */
  WEIGHTED_SHARES,
  /** A finding that looks like a new bug is confirmed before anything else is tried. */
  CONFIRM_FIRST
}
