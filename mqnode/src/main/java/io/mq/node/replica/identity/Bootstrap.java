package io.mq.node.replica.identity;

/**
 * When an empty data directory takes part in the founding of a cluster. In every case, it can also
 * join a cluster whose leader gives it the log.
 */
public enum Bootstrap {
  /** With a majority of empty nodes. */
  MAJORITY,
  /** With all of the first members, if all are empty. */
  ALL,
  /** Like {@link #ALL}, but only after the order of an operator, which no restart repeats. */
  ORDERED,
  /** At once: the program that starts the node knows that it has never run. */
  NEW
}
