/**
 * Job: encodes the messages between replicas.
 *
 * <p>Import rule: {@code node.raft}, {@code shared.id}, {@code shared.fault} and the JDK's buffers;
 * no sockets.
 */
package io.mq.node.replica.codec;
