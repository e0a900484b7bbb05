/**
 * Job: the sidecar, a process beside nodes that run another program. {@code Sidecar} owns their
 * faults, their {@code Network} and the supervisors of their disks, and {@code ControlServer} takes
 * the requests of mqctl. The network is that of {@code ctl.os.proxy} or of {@code ctl.os.sandbox}.
 *
 * <p>Its files are {@code proxies.json} and {@code proxies.log}, because the folders of stored
 * clusters and runs have those names.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, {@code ctl.os.disk}, {@code
 * ctl.os.point} and {@code ctl.os.clock}; neither the cluster's files nor the command line.
 */
package io.mq.ctl.os.sidecar;
