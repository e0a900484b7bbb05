/**
 * Job: decides what a search tries next, and what its results have shown. {@code Loop} is a state
 * machine: it hands out {@code Job}s, takes their {@code Result}s, and can be saved between any
 * two.
 *
 * <p>Each {@code Source} lists the {@code Attempt}s that it wants tried, given the {@code
 * Knowledge} so far. An attempt is a list of {@code Move}s, each an {@code Outage} of some nodes.
 * {@code Rounds} packs attempts into runs, {@code Shares} divides the time, and {@code Lanes} says
 * how many clusters work at once. Whatever fails becomes a {@code Finding}, which one path repeats
 * on new clusters, compares with a run without faults, and shortens.
 *
 * <p>A choice that only makes the search quicker or luckier is a {@code Heuristic}, which the
 * simulation among the tests can turn off. It stays only while the figures are worse without it.
 *
 * <p>Import rule: collections of the JDK, the names of points, the forms of disk errors, and the
 * records in which runs report faults and symptoms. No threads, clocks, files, processes or
 * randomness.
 */
package io.mq.ctl.chaos.search.loop;
