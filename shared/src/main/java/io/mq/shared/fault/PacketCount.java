package io.mq.shared.fault;

/**
 * The packets that a fault has met in one direction of one link.
 *
 * @param from the sending host, such as {@code n1} or {@code client}
 * @param seen the packets that reached the fault and that it could have affected
 * @param affected those of them that it dropped, delayed, copied or answered with a reset
 * @param overflowed those of the affected ones that it should have delayed, but dropped because its
 *     buffer was full
 */
public record PacketCount(String from, String to, long seen, long affected, long overflowed) {

  /** Returns the name of the link, such as {@code n1>n2}. */
  public String link() {
    return from + ">" + to;
  }

  PacketCount plus(PacketCount other) {
    return new PacketCount(
        from, to, seen + other.seen, affected + other.affected, overflowed + other.overflowed);
  }

  /** Returns a text such as {@code n1>n2 12 of 40}. */
  public String describe() {
    String lost = overflowed == 0 ? "" : " with " + overflowed + " lost in a full buffer";
    return link() + " " + affected + " of " + seen + lost;
  }
}
