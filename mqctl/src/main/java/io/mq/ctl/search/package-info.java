/**
 * Job: {@code chaos search}, a loop over trials that asks whether a system comes back. A {@code
 * Grid} has a cell for each service and {@code Outage}. {@code Search} runs their trials on a
 * shared cluster, reads each into an {@code Outcome}, and repeats the findings on new clusters.
 * {@code SearchFolder} keeps the {@code Progress}, so that a later call can continue, and {@code
 * SearchResult} words it.
 *
 * <p>Each trial is an ordinary run with a fixed schedule, judged by the ordinary rules. This
 * package decides only what to try next, and which violations have been shown well enough.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli or JLine.
 */
package io.mq.ctl.search;
