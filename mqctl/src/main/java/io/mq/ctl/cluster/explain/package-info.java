/**
 * Job: explains why a cluster serves requests or does not, from the status of its nodes.
 *
 * <p>Import rule: the JDK, {@code ctl.cluster}'s status of nodes, {@code shared.id} and {@code
 * shared.wire}; no network, clock, picocli or JLine.
 */
package io.mq.ctl.cluster.explain;
