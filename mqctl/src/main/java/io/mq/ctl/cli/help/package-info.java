/**
 * Job: commands that describe mqctl itself: help, version, manual page and completion.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output} and the services of
 * {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.help;
