/**
 * Job: the commands under {@code mqctl cluster}, and the hidden one that runs the sidecar.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.base}, {@code cli.output}, the table of
 * {@code cli.observe} and the services of {@code ctl}; no OkHttp.
 */
package io.mq.ctl.cli.cluster;
