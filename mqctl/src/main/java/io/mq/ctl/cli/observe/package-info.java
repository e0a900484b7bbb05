/**
 * Job: commands that show what a cluster does, or check the machine.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.observe;
