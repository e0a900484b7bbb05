/**
 * Job: runs the jobs of a search on real clusters. Each {@code Worker} has a thread and a cluster.
 * {@code Grid} turns moves into schedules, {@code Trials} runs them, and {@code Reading} reports
 * each judged run back. {@code Machine} measures whether there is room for another cluster.
 *
 * <p>Each trial is an ordinary run with a fixed schedule, judged by the ordinary rules. Nothing
 * here decides what to try, or what has been shown.
 *
 * <p>Import rule: {@code model}, {@code order} and the wing {@code chaos}; never {@code store} or
 * the {@code words} of a search.
 */
package io.mq.ctl.search.drive;
