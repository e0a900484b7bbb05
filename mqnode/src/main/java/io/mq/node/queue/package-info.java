/**
 * Job: the replicated state machine: topics, their messages, leases and client sessions.
 *
 * <p>{@link io.mq.node.queue.QueueState#apply} is deterministic: the same commands at the same log
 * times give the same state, answers and {@link io.mq.node.queue.QueueState#stateHash} on every
 * replica. The only clock is the log time of the entry being applied (lesson 32).
 *
 * <p>Import rule: the JDK's collections, buffers and SHA-256, {@code shared.id}, {@code
 * shared.wire} and the interface of {@code shared.backup}; no threads, clocks, I/O, logging or
 * JSON, and nothing of {@code node.raft}.
 */
package io.mq.node.queue;
