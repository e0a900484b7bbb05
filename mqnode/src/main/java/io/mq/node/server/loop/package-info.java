/**
 * Job: the threads around a replica: the event loop that drives it, and those that write the log,
 * write snapshots and read message bodies. Other threads reach the replica through {@link
 * io.mq.node.server.loop.ReplicaPort}.
 *
 * <p>Import rule: {@code node.replica} and what it uses; never Javalin or OkHttp.
 */
package io.mq.node.server.loop;
