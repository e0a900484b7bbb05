package io.mq.node.server.monitor;

import java.time.Instant;
import java.util.Map;

/**
 * The state of a node outside its replica, at one moment.
 *
 * @param queueLimitBytes size at which the queues are full
 * @param transfers request bodies and responses on the client port
 * @param certificates when the certificates in use expire, by kind; empty without TLS
 */
public record Resources(
    Identity identity,
    Memory heap,
    long queueLimitBytes,
    Memory transfers,
    Disk disk,
    Map<String, Instant> certificates,
    Connections connections,
    long droppedLogLines) {

  /** The connections of clients, and how many may stay open. */
  public record Connections(int open, int limit) {}

  /** What does not change while a node runs. */
  public record Identity(String node, String clusterId, String version, Instant startedAt) {}

  /** Memory in use, and its limit. */
  public record Memory(long usedBytes, long limitBytes) {}

  /**
   * The data directory and its file system.
   *
   * @param usedBytes size of the node's files
   * @param minFreeBytes free space below which a leader refuses new messages
   * @param scrubbedBytes verified since the start of the node
   * @param scrubPasses complete passes over all files
   */
  public record Disk(
      long usedBytes,
      long freeBytes,
      long minFreeBytes,
      long sizeBytes,
      long scrubbedBytes,
      long scrubPasses) {}
}
