package io.mq.node.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Divides the file descriptors of a process, so that no port can take those of the log or of
 * another port.
 *
 * @param clients connections to the client port and the shared port together
 * @param peers connections to the peer port; the port for metrics gets as many
 * @param forwarded connections on which a follower passes requests on to the leader
 */
public record ConnectionBudget(int clients, int peers, int forwarded) {

  /** For the JVM, its jars, the data directory and the links to 30 peers. */
  private static final int OWN_FILES = 192;

  /** The most that the JVM asks for on macOS. */
  private static final int USUAL_LIMIT = 10_240;

  /** The heap that is budgeted for each open connection. */
  private static final int HEAP_BYTES_PER_CONNECTION = 16 << 10;

  private static final int MIN_CONNECTIONS = 16;
  private static final int MAX_PEER_CONNECTIONS = 1024;

  /** The budget of this process. */
  public static final ConnectionBudget OF_PROCESS =
      of(maxOpenFiles(), Runtime.getRuntime().maxMemory());

  static ConnectionBudget of(long maxOpenFiles, long heapBytes) {
    long free = maxOpenFiles - OWN_FILES;
    int peers = Math.clamp(free / 12, MIN_CONNECTIONS, MAX_PEER_CONNECTIONS);
    int forwarded = Math.clamp(free / 12, MIN_CONNECTIONS, Integer.MAX_VALUE);
    long clients = Math.min(free - 2L * peers - forwarded, heapBytes / HEAP_BYTES_PER_CONNECTION);
    return new ConnectionBudget(
        Math.clamp(clients, MIN_CONNECTIONS, Integer.MAX_VALUE), peers, forwarded);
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
