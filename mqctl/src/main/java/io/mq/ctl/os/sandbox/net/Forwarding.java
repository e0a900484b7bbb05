package io.mq.ctl.os.sandbox.net;

import io.mq.shared.id.NodeId;
import java.util.BitSet;

/**
 * Lets the clients' host reach a host that has moved at its first address, as Docker's rules for a
 * published port do. The host sees only its present address, and so may listen at that alone.
 * Thread-safe.
 */
final class Forwarding {

  private final int first;

  /** The ports of the clients' host whose last packet went to the first address. */
  private final BitSet forwarded = new BitSet();

  private final Fragments answers = new Fragments();
  private volatile int present;

  Forwarding(int first) {
    this.first = first;
    this.present = first;
  }

  int present() {
    return present;
  }

  void move(int address) {
    present = address;
  }

  boolean hasMoved() {
    return present != first;
  }

  /** Takes a packet that is about to reach the host. */
  synchronized Packet inward(Packet packet) {
    boolean isForwarded = packet.destination() == first;
    if (packet.source() == Addresses.bits(NodeId.CLIENT)) {
      forwarded.set(packet.sourcePort(), isForwarded);
    }
    return isForwarded ? packet.between(packet.source(), present) : packet;
  }

  /** Takes a packet that the host has sent to the clients' host. */
  synchronized Packet outward(Packet packet) {
    return forwarded.get(answers.withPorts(packet).destinationPort())
        ? packet.between(first, packet.destination())
        : packet;
  }
}
