/**
 * Job: commands for topics and their messages, and benchmarks.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.queue;
