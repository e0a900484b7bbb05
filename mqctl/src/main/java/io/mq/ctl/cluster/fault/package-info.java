/**
 * Job: injects faults into the network and the disks of nodes. Nodes clear faults themselves when
 * the lease expires.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster}, {@code ctl.cluster.config}, {@code
 * ctl.os.disk}, {@code ctl.os.point}, {@code ctl.os.sidecar} and {@code ctl.support}; nothing of
 * the command line.
 */
package io.mq.ctl.cluster.fault;
