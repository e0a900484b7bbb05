package io.mq.ctl.os.sandbox.view;

import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** A network namespace whose only device is its loopback. */
final class Loopback {

  private static final long CLONE_NEWNET = 0x40000000;
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM = 2;
  private static final int SIOCSIFFLAGS = 0x8914;
  private static final int IFNAMSIZ = 16;
  private static final int IFREQ_BYTES = 40;
  private static final short IFF_UP = 1;

  private Loopback() {}

  /** Moves the calling thread into a new one. */
  static void enter() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      Linux.require("unshare", CLONE_NEWNET);
      MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
      request.setString(0, "lo");
      request.set(JAVA_SHORT, IFNAMSIZ, IFF_UP);
      try (Descriptor socket = new Descriptor(Linux.require("socket", AF_INET, SOCK_DGRAM, 0))) {
        Linux.require("ioctl", socket.number(), SIOCSIFFLAGS, request.address());
      }
    } catch (IOException e) {
      throw new IOException("Linux refuses a network namespace: " + e.getMessage(), e);
    }
  }
}
