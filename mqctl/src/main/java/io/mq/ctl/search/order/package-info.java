/**
 * Job: says what runs next, and on which cluster. {@code Ranking} sorts the attempts, {@code
 * Rounds} packs them into runs, {@code Order} divides the time, and {@code Lanes} says how many
 * clusters work at once.
 *
 * <p>With the user's tests, the everyday outages (kill, restart, pause and cut-off) come first, so
 * that there is an early answer. Failover comes late: many clients fail it, and confirming that
 * would delay the application's own bugs. At points, leads come before all others.
 *
 * <p>Import rule: {@code model}, what that imports, and {@code plan} and {@code judge} for reading.
 * No threads, clocks, files, processes or randomness.
 */
package io.mq.ctl.search.order;
