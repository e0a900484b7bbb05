/**
 * Job: says what must be tried before OK: the table, the outages that lead to more points, and the
 * faults at those. Whatever finds a bug that would otherwise be missed belongs here.
 *
 * <p>A plain outage that fails only now and then may have hit a narrow window by luck. So the last
 * points that its service had reached become <em>leads</em>, and the same fault is aimed at them,
 * even in the files of a dependency.
 *
 * <p>Import rule: {@code model}, what that imports, and {@code judge} for reading. No threads,
 * clocks, files, processes or randomness.
 */
package io.mq.ctl.search.plan;
