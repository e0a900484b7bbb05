/**
 * Job: saves the queues of a running or stopped cluster in a file.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster} and what it uses.
 */
package io.mq.ctl.cluster.backup;
