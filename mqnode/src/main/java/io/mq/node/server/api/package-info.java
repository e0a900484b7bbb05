/**
 * Job: the client port. Routes parse requests into commands and queries for the replica, and write
 * the results.
 *
 * <p>Import rule: the JDK, {@code shared.*}, {@code server.http}, Jackson's streaming API,
 * SnakeYAML, the commands and results of {@code node.queue}, the status of {@code node.raft}, and
 * the ports of {@code server.loop}; no files.
 */
package io.mq.node.server.api;
