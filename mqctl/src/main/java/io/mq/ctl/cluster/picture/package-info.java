/**
 * Job: draws a cluster from its events, for the pages of {@code mqctl ui} and of a report.
 *
 * <p>Import rule: the JDK, {@code shared}, and the events, states and faults of {@code
 * ctl.cluster}; no files, network or clock.
 */
package io.mq.ctl.cluster.picture;
