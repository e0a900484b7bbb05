/**
 * Job: the values of a search. An {@code Attempt} is a list of {@code Move}s, each an outage of
 * some nodes. A {@code Job} runs attempts on a cluster, and yields a {@code Result}.
 *
 * <p>Import rule: collections of the JDK, outages, the names of points, and the records in which
 * runs report faults and symptoms. No threads, clocks, files, processes or randomness.
 */
package io.mq.ctl.search.model;
