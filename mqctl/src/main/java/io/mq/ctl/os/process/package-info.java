/**
 * Job: the processes of this machine: recognizes them, sends them signals, and ends those that
 * belong to a temporary folder.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, {@code os.sidecar} and {@code
 * os.trace}.
 */
package io.mq.ctl.os.process;
