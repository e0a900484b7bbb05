/**
 * Job: TCP proxies that inject faults between nodes that run another program, one for each ordered
 * pair, and the admin API on behalf of these nodes. Hosts the supervisors of their disks. Runs as a
 * process of its own.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code power}; neither the cluster's files nor the
 * command line.
 */
package io.mq.ctl.proxy;
