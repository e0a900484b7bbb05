package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.sidecar.Sockets;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The probes that run as commands on the clients' machine, beside the tests. The switch asks while
 * it holds the first packet of a connection, so the socket still exists. Thread-safe.
 */
final class Probes {

  private static final short AF_INET = 2;
  private static final short AF_INET6 = 10;
  private static final int ADDRESS_BYTES = 128;

  /** Guarded by this object. */
  private final List<Process> running = new ArrayList<>();

  interface Start {
    Process run() throws IOException;
  }

  /**
   * Holds {@link #have} back meanwhile, because a probe may connect before its start has returned.
   */
  synchronized Process start(Start start) throws IOException {
    running.removeIf(each -> !each.isAlive());
    running.add(start.run());
    return running.getLast();
  }

  private synchronized List<Process> started() {
    return List.copyOf(running);
  }

  /** Returns true if one of them has a socket with that port. */
  boolean have(int port) {
    return started().stream()
        .filter(Process::isAlive)
        .flatMap(probe -> Sockets.tree(probe.pid()))
        .anyMatch(process -> hasPort(process, port));
  }

  /**
   * Borrows each socket to ask for its address. The tables in {@code /proc/net} say the same, but
   * reading one takes milliseconds, which each new connection of a client would have to wait.
   */
  private static boolean hasPort(Path process, int port) {
    String[] numbers = process.resolve("fd").toFile().list();
    long pid = Long.parseLong(process.getFileName().toString());
    try {
      for (String number : numbers == null ? new String[0] : numbers) {
        Optional<Descriptor> copy = Descriptor.copy(pid, Long.parseLong(number));
        if (copy.isPresent() && portOf(copy.get()) == port) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return Sockets.hasPort(process, port); // Linux does not allow it.
    }
  }

  /** Returns the local port of a descriptor, or -1 if it has none, and closes it. */
  private static int portOf(Descriptor socket) {
    try (socket;
        Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
      long size = arena.allocateFrom(ValueLayout.JAVA_INT, ADDRESS_BYTES).address();
      Linux.call("getsockname", socket.number(), address.address(), size);
      short family = address.get(ValueLayout.JAVA_SHORT, 0);
      return family == AF_INET || family == AF_INET6
          ? address.get(ValueLayout.JAVA_CHAR.withOrder(ByteOrder.BIG_ENDIAN), Short.BYTES)
          : -1;
    }
  }
}
