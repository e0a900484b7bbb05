package io.mq.node.server.http;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * The limits that all routes of a port share. Each port has its own, so that clients cannot lock
 * out operators and peers.
 *
 * @param inFlight limits the requests that wait for the replica
 * @param transfers the memory for request bodies and responses
 */
public record Limits(
    InFlightLimit inFlight,
    TransferBudget transfers,
    ConnectionLimit connections,
    ConnectionMemory memory,
    FairQueue largeBodies,
    FairQueue threads) {

  /** A body up to this size never waits for its turn. */
  static final int SMALL_BODY_BYTES = 4 << 10;

  /**
   * The log is first in, first out, so a small put waits until all bytes that were admitted before
   * it are replicated. This is as much as a leader sends to a follower without an answer.
   */
  private static final long LARGE_BODIES_BYTES = 4 << 20;

  private static final int MIN_THREADS = 128;
  private static final int IN_FLIGHT_PER_THREAD = 8;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /** A peer opens one connection for messages, and one for snapshots or forwarded requests. */
  private static final int CONNECTIONS_OF_PEER = 2;

  /** This node opens as many to the peer, and the snapshot that it sends. */
  private static final int FILES_FOR_PEER = CONNECTIONS_OF_PEER + 1;

  /** Enough for as many ordinary requests as may wait for messages, even with TLS. */
  private static final long CLIENT_CONNECTIONS_BYTES = Runtime.getRuntime().maxMemory() / 3;

  private static final long PEER_CONNECTIONS_BYTES = Runtime.getRuntime().maxMemory() / 24;

  Limits(
      int maxInFlight,
      long transferBytes,
      ConnectionLimit connections,
      long connectionBytes,
      int maxQueued) {
    this(
        new InFlightLimit(maxInFlight),
        new TransferBudget(transferBytes),
        connections,
        new ConnectionMemory(connectionBytes, connections::endPoints),
        new FairQueue(LARGE_BODIES_BYTES, maxQueued, MAX_WAIT),
        new FairQueue(
            Math.max(MIN_THREADS, maxInFlight / IN_FLIGHT_PER_THREAD), maxQueued, MAX_WAIT));
  }

  /**
   * Returns new limits for the client port.
   *
   * @param transferBytes memory for all request bodies and responses together
   */
  public static Limits of(int maxInFlightRequests, long transferBytes) {
    // A queued request keeps Jetty's buffers, so their number follows the memory.
    int maxQueued = Math.toIntExact(transferBytes / SMALL_BODY_BYTES);
    ConnectionLimit connections =
        new ConnectionLimit(ConnectionPool.OF_PROCESS, ConnectionBudget.OF_PROCESS::clientReserve);
    return new Limits(
        maxInFlightRequests, transferBytes, connections, CLIENT_CONNECTIONS_BYTES, maxQueued);
  }

  /** Returns new limits for a port that has few callers and bodies of at most 1 MiB. */
  public static Limits ofPeerPort() {
    return ofPeerPort(() -> 0);
  }

  /** Like {@link #ofPeerPort()}, but also keeps files for the links to and from the peers. */
  public static Limits ofPeerPort(IntSupplier peers) {
    ConnectionLimit connections =
        new ConnectionLimit(
            ConnectionPool.OF_PROCESS,
            () ->
                ConnectionBudget.OF_PROCESS.peerReserve() + CONNECTIONS_OF_PEER * peers.getAsInt());
    connections.countOtherFiles(() -> FILES_FOR_PEER * peers.getAsInt());
    return new Limits(1024, 4 << 20, connections, PEER_CONNECTIONS_BYTES, 1024);
  }

  /** Returns the number of open connections. */
  public int openConnections() {
    return connections.open();
  }

  /** Returns how many connections may stay open. */
  public int maxConnections() {
    return connections.maxLasting();
  }

  /** Returns how many requests wait for messages. */
  public int waitingRequests() {
    return connections.waits();
  }
}
