package io.mq.ctl.os.sandbox.net;

import io.mq.shared.id.NodeId;

/** The addresses in a sandbox: 10.77.0.K for the node nK, and 10.77.0.254 for the clients. */
public final class Addresses {

  /** The highest number of a node that has an address. */
  public static final int MAX_NODE = 253;

  static final int NETWORK = 10 << 24 | 77 << 16;
  static final int PREFIX_BITS = 24;
  static final int BROADCAST = NETWORK | 255;

  /** 224.0.0.0/4. */
  static final int MULTICAST = 224 << 24;

  static final int MULTICAST_BITS = 4;

  /** 255.255.255.255. */
  static final int LOCAL_BROADCAST = -1;

  private static final int FIRST_MOVED = 101;
  private static final int CLIENT = 254;

  private Addresses() {}

  /**
   * Returns the address of a node or of {@link NodeId#CLIENT}, such as {@code 10.77.0.3}.
   *
   * @throws IllegalArgumentException if the node's number is out of range
   */
  public static String of(NodeId host) {
    return text(bits(host));
  }

  static String text(int address) {
    return "10.77.0." + (address & 255);
  }

  static int bits(NodeId host) {
    if (host.equals(NodeId.CLIENT)) {
      return NETWORK | CLIENT;
    }
    if (host.number() < 1 || host.number() > MAX_NODE) {
      throw new IllegalArgumentException(
          "a sandbox has addresses for n1 to n" + MAX_NODE + "; got " + host);
    }
    return NETWORK | host.number();
  }

  /** Returns the address after one, among those for hosts that move. They come round again. */
  static int nextToMoveTo(int address) {
    int last = address & 255;
    return NETWORK | (last < FIRST_MOVED || last >= MAX_NODE ? FIRST_MOVED : last + 1);
  }

  /** Returns true for the addresses of broadcasts and multicast groups. */
  static boolean isForAll(int address) {
    return address == BROADCAST
        || address == LOCAL_BROADCAST
        || (address ^ MULTICAST) >>> (Integer.SIZE - MULTICAST_BITS) == 0;
  }
}
