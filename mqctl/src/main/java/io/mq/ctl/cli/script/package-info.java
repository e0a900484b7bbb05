/**
 * Job: commands that run other commands or wait for a condition.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.script;
