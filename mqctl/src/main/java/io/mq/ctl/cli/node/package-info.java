/**
 * Job: commands that start, stop, crash and replace nodes, or change the leader.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.node;
