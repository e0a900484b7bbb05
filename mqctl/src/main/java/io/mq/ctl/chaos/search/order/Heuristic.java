package io.mq.ctl.chaos.search.order;

/**
 * The choices that only make a search quicker. The simulation turns each off, and keeps it only while
 * all its systems together are clearly slower without it.
 */
public enum Heuristic {
/** Rare points and large syncs go first, because ordinary tests say the least about them. */
RISKIEST_FIRST,
/** The kinds of faults take turns at the points, so that all begin in the first minutes. */
FAULTS_IN_TURN,
/** One long outage serves many points: a node that is killed while it catches up is still behind. */
CHAINED_CATCH_UP,
/** The table begins with the services that others connect to. */
DEPENDENCIES_FIRST,
/** The kinds of work get unequal shares of the time. */
WEIGHTED_SHARES,
/** The first finding is confirmed before anything else is tried. */
CONFIRM_FIRST
}
