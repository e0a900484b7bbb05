/**
 * Job: joins {@code plan}, {@code judge} and {@code order} into a state machine. {@code Loop} hands
 * out jobs, takes their results, and can be saved between any two.
 *
 * <p>Import rule: those three, and what they import. No threads, clocks, files, processes or
 * randomness.
 */
package io.mq.ctl.search.loop;
