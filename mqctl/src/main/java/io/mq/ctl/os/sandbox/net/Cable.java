package io.mq.ctl.os.sandbox.net;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The switch's end of the connection to one host: a packet(7) socket that reads and writes IPv4
 * packets and ignores all other protocols. One thread receives and closes; any thread may send.
 */
final class Cable implements AutoCloseable {

  /** Jumbo frames, as in the networks of clouds. Each packet costs the switch two system calls. */
  static final int MTU = 9000;

  private static final short AF_PACKET = 17;
  private static final int SOCK_DGRAM = 2;
  private static final short ETH_P_IP = 0x0800;
  private static final int SOCKADDR_LL_BYTES = 20;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUF = 8;
  private static final int SO_RCVTIMEO = 20;
  private static final int SOL_PACKET = 263;
  private static final int PACKET_STATISTICS = 6;
  private static final int PACKET_QDISC_BYPASS = 20;

  /** For packets that the switch has not read yet. Linux caps it at {@code net.core.rmem_max}. */
  private static final int QUEUE_BYTES = 4 << 20;

  private static final long RECEIVE_TIMEOUT_SECONDS = 1;

  private final int socket;
  private final MemorySegment host;
  private final MemorySegment outgoing = Arena.ofAuto().allocate(MTU);
  private boolean isClosed;
  private long dropped;

  /** Opens a device of the calling thread's namespace, which leads to a host with this address. */
  Cable(int deviceIndex, byte[] mac) throws IOException {
    ByteBuffer address = ByteBuffer.allocate(SOCKADDR_LL_BYTES).order(ByteOrder.nativeOrder());
    address.putShort(AF_PACKET).order(ByteOrder.BIG_ENDIAN).putShort(ETH_P_IP);
    address.order(ByteOrder.nativeOrder()).putInt(deviceIndex);
    address.put(new byte[] {0, 0, 0, (byte) mac.length}).put(mac);
    host = Arena.ofAuto().allocate(SOCKADDR_LL_BYTES, Integer.BYTES);
    host.copyFrom(MemorySegment.ofArray(address.array()));
    socket = Linux.require("socket", AF_PACKET, SOCK_DGRAM | Linux.O_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      set(SOL_SOCKET, SO_RCVBUF, arena.allocateFrom(JAVA_INT, QUEUE_BYTES));
      set(SOL_SOCKET, SO_RCVTIMEO, arena.allocateFrom(JAVA_LONG, RECEIVE_TIMEOUT_SECONDS, 0));
      set(SOL_PACKET, PACKET_QDISC_BYPASS, arena.allocateFrom(JAVA_INT, 1));
      Linux.require("bind", socket, host.address(), host.byteSize());
    } catch (IOException e) {
      var _ = Linux.call("close", socket);
      throw e;
    }
  }

  private void set(int level, int option, MemorySegment value) throws IOException {
    Linux.require("setsockopt", socket, level, option, value.address(), value.byteSize());
  }

  /** Reads the host's next packet into native memory, and returns its length; 0 if none came. */
  int receive(MemorySegment buffer) throws IOException {
    int length = Linux.call("read", socket, buffer.address(), buffer.byteSize());
    if (length < 0 && length != -Linux.EAGAIN && length != -Linux.EINTR) {
      throw new IOException("read failed with errno " + -length);
    }
    return Math.max(0, length);
  }

  /** Sends a packet of at most {@link #MTU} bytes to the host. */
  synchronized void send(MemorySegment packet) {
    if (isClosed) {
      return;
    }
    MemorySegment memory = packet.isNative() ? packet : outgoing.copyFrom(packet);
    int result;
    do {
      result =
          Linux.call(
              "sendto",
              socket,
              memory.address(),
              packet.byteSize(),
              0,
              host.address(),
              host.byteSize());
    } while (result == -Linux.EINTR);
    if (result < 0) {
      dropped++;
    }
  }

  /** Returns how many packets from or to the host the kernel has dropped for lack of room. */
  synchronized long dropped() {
    if (!isClosed) {
      try (Arena arena = Arena.ofConfined()) {
        // The packets and the drops since the last call. They stay 0 if it fails.
        MemorySegment counts = arena.allocate(JAVA_INT, 2);
        MemorySegment size = arena.allocateFrom(JAVA_INT, (int) counts.byteSize());
        var _ =
            Linux.call(
                "getsockopt",
                socket,
                SOL_PACKET,
                PACKET_STATISTICS,
                counts.address(),
                size.address());
        dropped += Integer.toUnsignedLong(counts.getAtIndex(JAVA_INT, 1));
      }
    }
    return dropped;
  }

  @Override
  public synchronized void close() {
    var _ = dropped();
    isClosed = true;
    var _ = Linux.call("close", socket);
  }
}
