/**
 * Job: what systems under test share. {@code ClusterSystem} has the faults of all whose nodes mqctl
 * starts as a cluster, and {@code ProgramClient} talks to a client program.
 *
 * <p>Import rule: the JDK, {@code shared}, the packages below {@code chaos} and the services of
 * {@code ctl}; no particular system.
 */
package io.mq.ctl.chaos.drive.adapters.base;
