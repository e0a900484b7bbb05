/**
 * Job: joins {@code plan}, {@code judge} and {@code order} into a state machine. {@code Loop} hands
 * out jobs, and turns their results into entries. {@code Replay} folds a list of those into the
 * same state again.
 *
 * <p>Import rule: those three, and what they import. No threads, clocks, files, processes or
 * randomness.
 */
package io.mq.ctl.search.loop;
