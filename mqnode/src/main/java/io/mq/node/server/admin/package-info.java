/**
 * Job: administration on the peer port, with the admin token: state, events, backups, snapshots,
 * membership, leadership and faults of this node.
 *
 * <p>Import rule: the JDK, {@code shared.*}, {@code server.http}, {@code server.fault}, the status
 * and configuration of {@code node.raft}, and the ports of {@code server.loop}; no files.
 */
package io.mq.node.server.admin;
