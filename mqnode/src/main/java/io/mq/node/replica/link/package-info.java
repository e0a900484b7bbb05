/**
 * Job: the ports between a replica and its peers, and the addresses of those.
 *
 * <p>Import rule: the JDK and {@code shared}; no sockets. {@code server.peer} and the simulator
 * implement the ports.
 */
package io.mq.node.replica.link;
