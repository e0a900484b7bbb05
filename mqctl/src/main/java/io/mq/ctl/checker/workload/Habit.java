package io.mq.ctl.checker.workload;

import java.util.Set;

/**
 * What the clients do besides plain writes. A storm turns each on and off, since some hide others.
 */
public enum Habit {
  COMPARE_AND_SET,
  /** They delete old keys, which then stay deleted. */
  DELETE,
  /** They read at every node while a storm waits. */
  READ_EVERYWHERE,
  /** A client reads a key as soon as its write is acknowledged. */
  READ_BACK,
  /** They send a write again much later, as if its answer had been lost. */
  REPEAT,
  LARGE_VALUES;

  /** Those of clients outside a storm. */
  public static final Set<Habit> USUAL = Set.of(COMPARE_AND_SET, READ_EVERYWHERE);
}
