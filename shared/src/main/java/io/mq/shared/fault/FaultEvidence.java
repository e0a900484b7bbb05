package io.mq.shared.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * The traffic that a network fault has dropped, delayed or otherwise changed.
 *
 * @param messages 0 where only streams of bytes are seen
 * @param bytes 0 where only messages are counted
 * @param connections attempts to connect that were held back
 * @param doubt why traffic may have escaped the fault; empty if nothing suggests that
 */
public record FaultEvidence(long messages, long bytes, long connections, String doubt) {

  /** The evidence of a fault that has met no traffic. */
  public static final FaultEvidence NONE = new FaultEvidence(0, 0, 0, "");

  /** Returns the evidence of one message. */
  public static FaultEvidence ofMessage(long bytes) {
    return new FaultEvidence(1, bytes, 0, "");
  }

  /** Returns the sum of both, with the earlier doubt. */
  public FaultEvidence plus(FaultEvidence other) {
    return new FaultEvidence(
        messages + other.messages,
        bytes + other.bytes,
        connections + other.connections,
        doubt.isEmpty() ? other.doubt : doubt);
  }

  /** Returns true if the fault has affected any traffic. */
  public boolean hasActed() {
    return messages + bytes + connections > 0;
  }

  /** Returns a text such as {@code 1024 bytes, 1 connection attempt}, or {@code nothing}. */
  public String describe() {
    List<String> parts = new ArrayList<>();
    count(parts, messages, "message");
    count(parts, bytes, "byte");
    count(parts, connections, "connection attempt");
    return parts.isEmpty() ? "nothing" : String.join(", ", parts);
  }

  private static void count(List<String> parts, long count, String noun) {
    if (count > 0) {
      parts.add(count + " " + noun + (count == 1 ? "" : "s"));
    }
  }
}
