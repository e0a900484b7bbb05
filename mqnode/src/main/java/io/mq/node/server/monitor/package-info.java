/**
 * Job: metrics for Prometheus, and the probes that tell an orchestrator whether a node is alive,
 * ready and safe to stop.
 *
 * <p>Import rule: the JDK, {@code shared.*}, Prometheus' client, {@code server.http}, and the event
 * loop with what it reports; no files. No other package imports Prometheus' client.
 */
package io.mq.node.server.monitor;
