/**
 * Job: the wing that chooses which trials to run. This package is {@code chaos search} around its
 * pure {@code loop}. {@code Search} hands the jobs of the loop to real clusters, each on a thread
 * of its own, and tells the loop how busy the {@code Machine} is. {@code Grid} turns moves into
 * schedules, {@code Trials} runs them, and {@code Reading} reports each judged run back. {@code
 * SearchFolder} keeps the state, so that a later call can continue, and the package {@code result}
 * words it.
 *
 * <p>Each trial is an ordinary run with a fixed schedule, judged by the ordinary rules. Nothing
 * here decides what to try, or what has been shown.
 *
 * <p>Import rule: the JDK, {@code shared}, the wing {@code chaos} and what that uses; never picocli
 * or JLine.
 */
package io.mq.ctl.search;
