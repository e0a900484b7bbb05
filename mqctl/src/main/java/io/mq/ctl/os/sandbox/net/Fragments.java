package io.mq.ctl.os.sandbox.net;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Gives all fragments of a datagram its ports, so that a fault of one port affects all of them.
 * Linux sends the first fragment first. For the packets of one sender, and for one thread.
 */
final class Fragments {

  /** Datagrams only interleave while several processors send at once. The oldest is forgotten. */
  private static final int MAX_DATAGRAMS = 256;

  private final SequencedMap<Long, Integer> ports = new LinkedHashMap<>();

  Packet withPorts(Packet packet) {
    if (packet.isFirstFragment()) {
      ports.putLast(packet.datagram(), packet.ports());
      if (ports.size() > MAX_DATAGRAMS) {
        ports.pollFirstEntry();
      }
    }
    return packet.isLaterFragment()
        ? packet.withPorts(ports.getOrDefault(packet.datagram(), 0))
        : packet;
  }
}
