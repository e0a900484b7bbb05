package io.mq.ctl.os.sandbox.net;

/** Limits the memory of delayed packets, on one link or in the whole switch. Not thread-safe. */
final class Budget {

  private static final long SWITCH_BYTES = 64 << 20;
  private static final long LINK_BYTES = 12 << 20;

  /** The objects around a packet's bytes, which outweigh those of a small packet. */
  private static final int OVERHEAD_BYTES = 160;

  private final Budget whole;
  private final long limit;
  private long used;

  private Budget(Budget whole, long limit) {
    this.whole = whole;
    this.limit = limit;
  }

  static Budget ofSwitch() {
    return new Budget(null, SWITCH_BYTES);
  }

  /** Returns the budget of a link, whose packets also count against this one. */
  Budget forLink() {
    return new Budget(this, LINK_BYTES);
  }

  /** Takes the room for a packet, or returns false if too little is left. */
  boolean take(Packet packet) {
    if (used + cost(packet) > limit || (whole != null && !whole.take(packet))) {
      return false;
    }
    used += cost(packet);
    return true;
  }

  void giveBack(Packet packet) {
    used -= cost(packet);
    if (whole != null) {
      whole.giveBack(packet);
    }
  }

  boolean isUnused() {
    return used == 0;
  }

  private static long cost(Packet packet) {
    return (long) packet.size() + OVERHEAD_BYTES;
  }
}
