/**
 * Job: the wing that starts, observes and breaks nodes. This package finds, creates, starts and
 * stops clusters and their nodes. All changes are made under the cluster's lock.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.state}, {@code cluster.host}, {@code
 * cluster.admin}, {@code cluster.events} and what they use; no command line or terminal.
 */
package io.mq.ctl.cluster;
