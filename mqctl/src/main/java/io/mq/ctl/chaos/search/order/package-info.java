/**
 * Job: says what runs next, and on which cluster. {@code Ranking} sorts the attempts, {@code
 * Rounds} packs them into runs, {@code Shares} divides the time, and {@code Lanes} says how many
 * clusters work at once.
 *
 * <p>Import rule: {@code model}, what that imports, and {@code plan} and {@code judge} for reading.
 * No threads, clocks, files, processes or randomness.
 */
package io.mq.ctl.chaos.search.order;
