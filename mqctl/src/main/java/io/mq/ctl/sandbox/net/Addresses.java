package io.mq.ctl.sandbox.net;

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

  private static final int CLIENT = 254;

  private Addresses() {}

  /**
   * Returns the address of a node or of {@link NodeId#CLIENT}, such as {@code 10.77.0.3}.
   *
   * @throws IllegalArgumentException if the node's number is out of range
   */
  public static String of(NodeId host) {
    return "10.77.0." + (bits(host) & 255);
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

  /** Returns true for the addresses of broadcasts and multicast groups. */
  static boolean isForAll(int address) {
    return address == BROADCAST
        || address == LOCAL_BROADCAST
        || (address ^ MULTICAST) >>> (Integer.SIZE - MULTICAST_BITS) == 0;
  }
}
