package io.mq.node.server.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The sizes of the {@link ConnectionPool} and its reserves, from the limits of the process.
 *
 * @param files for all connections together
 * @param maxLasting how many connections the heap allows to stay open
 * @param clientReserve connections that only the client port and the shared port can use
 * @param peerReserve the same for operators at the peer port, and for the port for metrics
 */
public record ConnectionBudget(int files, int maxLasting, int clientReserve, int peerReserve) {

  /**
   * An idle node has about 55: the JVM, its jars, the ports and the log. The data directory needs a
   * few more at a time.
   */
  private static final int OWN_FILES = 80;

  /** The most that the JVM asks for on macOS. */
  private static final int USUAL_LIMIT = 10_240;

  /**
   * The heap for each connection that may stay open. {@link ConnectionMemory} counts what they
   * take.
   */
  private static final int HEAP_BYTES_PER_CONNECTION = 16 << 10;

  private static final int MIN_CONNECTIONS = 16;
  private static final int MIN_PEER_RESERVE = 4;
  private static final int MAX_PEER_RESERVE = 1024;

  /** The budget of this process. */
  public static final ConnectionBudget OF_PROCESS =
      of(maxOpenFiles(), Runtime.getRuntime().maxMemory());

  static ConnectionBudget of(long maxOpenFiles, long heapBytes) {
    int files = Math.clamp(maxOpenFiles - OWN_FILES, MIN_CONNECTIONS, Integer.MAX_VALUE);
    int byHeap =
        Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, 2 * MIN_CONNECTIONS, Integer.MAX_VALUE);
    int clientReserve = Math.max(MIN_CONNECTIONS, Math.min(files, byHeap) / 48);
    return new ConnectionBudget(
        files,
        byHeap - clientReserve,
        clientReserve,
        Math.clamp(files / 160, MIN_PEER_RESERVE, MAX_PEER_RESERVE));
  }

  /** JMX knows the limit too, but loading it would add a tenth to the start of a node. */
  private static long maxOpenFiles() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
        if (line.startsWith("Max open files")) {
          return Long.parseLong(line.split(" +", -1)[3]);
        }
      }
    } catch (IOException | NumberFormatException e) {
      // This is not Linux.
    }
    return USUAL_LIMIT;
  }
}
