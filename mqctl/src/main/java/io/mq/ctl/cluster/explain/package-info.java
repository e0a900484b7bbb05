/**
 * Job: explains why a cluster serves requests or does not, from the status of its nodes, and
 * chooses the words that views may use for it.
 *
 * <p>Import rule: the JDK, {@code ctl.cluster}'s state and status of nodes, {@code Partition},
 * {@code ctl.support}, {@code shared.id} and {@code shared.wire}; no network, clock, picocli or
 * JLine.
 */
package io.mq.ctl.cluster.explain;
