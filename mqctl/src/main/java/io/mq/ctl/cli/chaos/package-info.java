/**
 * Job: the commands under {@code mqctl chaos} and {@code mqctl maelstrom}.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.chaos;
