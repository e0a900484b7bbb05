/**
 * Job: the client of the nodes' admin API, their status, and selectors such as {@code leader}.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.state}, {@code cluster.host}, {@code
 * ctl.os.sidecar} and {@code ctl.support}.
 */
package io.mq.ctl.cluster.admin;
