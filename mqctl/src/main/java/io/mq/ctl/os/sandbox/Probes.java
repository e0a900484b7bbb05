package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.sidecar.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The probes that run as commands on the clients' machine, beside the tests. The switch asks while
 * it holds the first packet of a connection, so the socket still exists. Thread-safe.
 */
final class Probes {

  // The same on all architectures.
  private static final int PIDFD_OPEN = 434;
  private static final int PIDFD_GETFD = 438;

  private static final short AF_INET = 2;
  private static final short AF_INET6 = 10;
  private static final int ADDRESS_BYTES = 128;

  private final Set<Process> running = ConcurrentHashMap.newKeySet();

  void add(Process probe) {
    running.removeIf(each -> !each.isAlive());
    running.add(probe);
  }

  /** Returns true if one of them has a socket with that port. */
  boolean have(int port) {
    return running.stream()
        .filter(Process::isAlive)
        .flatMap(probe -> Sockets.tree(probe.pid()))
        .anyMatch(process -> hasPort(process, port));
  }

  /**
   * Borrows each socket to ask for its address. The tables in {@code /proc/net} say the same, but
   * reading one takes milliseconds, which each new connection of a client would have to wait.
   */
  private static boolean hasPort(Path process, int port) {
    String[] descriptors = process.resolve("fd").toFile().list();
    long pid = Long.parseLong(process.getFileName().toString());
    int handle = Linux.call("syscall", PIDFD_OPEN, pid, 0);
    try {
      for (String descriptor : descriptors == null ? new String[0] : descriptors) {
        int copy =
            handle < 0
                ? handle
                : Linux.call("syscall", PIDFD_GETFD, handle, Long.parseLong(descriptor), 0);
        if (copy < 0 && Files.exists(process.resolve("fd").resolve(descriptor))) {
          return Sockets.hasPort(process, port); // Linux is older than 5.6, or does not allow it.
        }
        if (copy >= 0 && portOf(copy) == port) {
          return true;
        }
      }
      return false;
    } finally {
      if (handle >= 0) {
        Linux.call("close", handle);
      }
    }
  }

  /** Returns the local port of a descriptor, or -1 if it has none, and closes it. */
  private static int portOf(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
      long size = arena.allocateFrom(ValueLayout.JAVA_INT, ADDRESS_BYTES).address();
      Linux.call("getsockname", descriptor, address.address(), size);
      short family = address.get(ValueLayout.JAVA_SHORT, 0);
      return family == AF_INET || family == AF_INET6
          ? address.get(ValueLayout.JAVA_CHAR.withOrder(ByteOrder.BIG_ENDIAN), Short.BYTES)
          : -1;
    } finally {
      Linux.call("close", descriptor);
    }
  }
}
