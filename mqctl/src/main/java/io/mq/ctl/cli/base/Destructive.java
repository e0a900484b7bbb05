package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.Cluster;

/**
 * A command that can destroy data or remove members. {@link BaseCommand#cluster} gives it only a
 * cluster that the user has named or selected, or the one called {@code default}. If that cluster
 * may be in production, the user must also consent.
 */
public interface Destructive {

  /** Returns false if the options of this run make the command harmless. */
  default boolean destroys(Cluster cluster) {
    return true;
  }

  /** Rejects a cluster on which the command cannot work, so that consent is not asked in vain. */
  default void requirePossible(Cluster cluster) {}
}
