/**
 * Job: the events of the nodes of a cluster, recent and live.
 *
 * <p>Import rule: the JDK, OkHttp, {@code ctl.cluster}, {@code shared.json} and {@code
 * shared.wire}; never picocli or JLine.
 */
package io.mq.ctl.cluster.events;
