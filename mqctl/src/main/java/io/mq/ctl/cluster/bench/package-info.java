/**
 * Job: measures the throughput and latency of a cluster.
 *
 * <p>Import rule: the JDK, HdrHistogram and {@code shared.client}; never picocli or JLine.
 */
package io.mq.ctl.cluster.bench;
