/**
 * Job: one replica: steps the Raft core and carries out its outputs in order, applies committed
 * commands to the queues, and answers clients.
 *
 * <p>{@link io.mq.node.replica.Replica} does this without threads, clocks or files, so that the
 * simulator can run it. In production, {@code server.loop} drives it.
 *
 * <p>Import rule: the packages in this wing, the wings below it, and {@code shared}; no threads,
 * clocks or HTTP.
 */
package io.mq.node.replica;
