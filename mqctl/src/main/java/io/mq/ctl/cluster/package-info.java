/**
 * Job: clusters on this machine: their files, their processes and the status of their nodes. All
 * changes are made under the cluster's lock.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.proxy} and {@code ctl.power}; no command line
 * or terminal.
 */
package io.mq.ctl.cluster;
