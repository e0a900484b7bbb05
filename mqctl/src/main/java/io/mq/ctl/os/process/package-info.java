/**
 * Job: the processes of this machine: recognizes them, sends them signals, and ends those that
 * belong to a temporary folder.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, {@code os.sidecar} and {@code
 * os.disk}.
 */
package io.mq.ctl.os.process;
