/**
 * Job: says what must be tried before OK: the table, the outages that lead to more points, and the
 * faults at those. Whatever finds a bug that would otherwise be missed belongs here.
 *
 * <p>A plain outage that fails only now and then may have hit a narrow window by luck. So the last
 * points that its service had reached become <em>leads</em>, and the same fault is aimed at them,
 * even in the files of a dependency.
 *
 * <p>Storms run in three passes, in which each situation gets 6, 15 and then 30 seconds. The two
 * that must win a race, {@code voter-restart} and {@code old-entries}, get at least 24. The random
 * storm always gets 20 seconds. It runs once in the first pass. In later passes, a new variant of
 * it runs after about every second storm, and every third variant may cut the power.
 *
 * <p>With the user's tests, the second pass at points leaves out the requests and replies that come
 * less than about twice a minute. If the tests take a second or more, it leaves out all requests
 * and replies. {@code --deep} keeps them.
 *
 * <p>Import rule: {@code model}, what that imports, and {@code judge} for reading. No threads,
 * clocks, files, processes or randomness.
 */
package io.mq.ctl.search.plan;
