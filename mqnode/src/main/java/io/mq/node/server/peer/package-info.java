/**
 * Job: the network between the replicas. Every node opens one WebSocket, the link, to every other
 * node. Links may lose messages but never corrupt, duplicate or reorder those of one connection,
 * and they report at once when a connection closes.
 *
 * <p>Snapshots travel on separate connections, so that Raft messages never wait behind megabytes of
 * state. These are authenticated in the same way, open on demand, drop what does not fit, and do
 * not report when they close. Forwarded requests have a third kind, the {@link
 * io.mq.node.server.peer.Pipe}.
 *
 * <p>Import rule: the JDK, {@code shared.id}, {@code shared.tls}, {@code shared.wire}, {@code
 * server.http}, {@code server.tls}, OkHttp, Javalin, and the link ports of {@code replica.link}; no
 * Raft, no files.
 */
package io.mq.node.server.peer;
