/**
 * Job: the sidecar, a process beside nodes that run another program. {@code Sidecar} owns their
 * faults, their {@code Network} and the supervisors of their disks, and {@code ControlServer} takes
 * the requests of mqctl. {@code ProxyNetwork} is the network of TCP proxies.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code power}; neither the cluster's files nor the
 * command line.
 */
package io.mq.ctl.proxy;
