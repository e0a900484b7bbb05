/**
 * Job: a machine of its own for every node, without root.
 *
 * <p>mqctl starts the sidecar in a {@link io.mq.ctl.os.sandbox.UserNamespace}, where it may create
 * all other namespaces. There a {@link io.mq.ctl.os.sandbox.Sandbox} keeps a {@code Machine} for
 * each node and one for the clients. {@code Layout} decides which files a machine sees, and {@code
 * Mounts} builds that view. {@link io.mq.ctl.os.sandbox.Entrance} runs further commands on a
 * machine, and {@code PortForwarder} lets connections in. {@code NameServer} tells containers what
 * {@code Zone} says of their names.
 *
 * <p>Every process inside belongs to a pid namespace whose first process ends with the sidecar. The
 * kernel then kills the rest, so nothing can detach or be left behind.
 *
 * <p>The sandbox keeps programs from colliding. It does not confine a hostile one.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code support}, {@code linux} and {@code sidecar};
 * neither the cluster's files nor the command line.
 */
package io.mq.ctl.os.sandbox;
