/**
 * Job: {@code chaos search}, a loop over trials that asks whether a system comes back. A {@code
 * Grid} has a cell for each service and {@code Outage}. {@code Search} runs their trials on a
 * shared cluster, reads each into an {@code Outcome}, and repeats the findings on new clusters.
 * {@code SearchFolder} keeps the {@code Progress}, so that a later call can continue, and {@code
 * SearchResult} words it.
 *
 * <p>{@code PointSearch} is the second stage. {@code PointCatalog} learns the points, {@code
 * Planner} turns them into attempts, which are lists of {@code Move}s, and {@code PointQueue}
 * orders those. {@code PlainOutages} says which tests to believe, {@code Findings} what a failure
 * still needs, and {@code Coverage} words the result.
 *
 * <p>Each trial is an ordinary run with a fixed schedule, judged by the ordinary rules. This
 * package decides only what to try next, and which violations have been shown well enough.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli or JLine.
 */
package io.mq.ctl.search;
