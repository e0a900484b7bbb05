package io.mq.shared.fault;

import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The traffic that a network fault has dropped, delayed or otherwise changed.
 *
 * @param messages 0 where only streams of bytes are seen
 * @param bytes 0 where only messages are counted
 * @param connections attempts to connect that were held back
 * @param doubt why traffic may have escaped the fault; empty if nothing suggests that
 * @param links the packets on each link that has carried some; empty outside a sandbox
 */
public record FaultEvidence(
    long messages, long bytes, long connections, String doubt, List<PacketCount> links) {

  /** The evidence of a fault that has met no traffic. */
  public static final FaultEvidence NONE = new FaultEvidence(0, 0, 0, "");

  /** Creates the evidence of a network that sees no packets. */
  public FaultEvidence(long messages, long bytes, long connections, String doubt) {
    this(messages, bytes, connections, doubt, List.of());
  }

  /** Returns the evidence of packets. */
  public static FaultEvidence of(List<PacketCount> links) {
    return new FaultEvidence(0, 0, 0, "", links);
  }

  /** Returns the evidence of one message. */
  public static FaultEvidence ofMessage(long bytes) {
    return new FaultEvidence(1, bytes, 0, "");
  }

  /** Returns the sum of both, with the earlier doubt. */
  public FaultEvidence plus(FaultEvidence other) {
    Map<String, PacketCount> sums = new TreeMap<>();
    links.forEach(count -> sums.merge(count.link(), count, PacketCount::plus));
    other.links.forEach(count -> sums.merge(count.link(), count, PacketCount::plus));
    return new FaultEvidence(
        messages + other.messages,
        bytes + other.bytes,
        connections + other.connections,
        doubt.isEmpty() ? other.doubt : doubt,
        List.copyOf(sums.values()));
  }

  /** Returns true if the fault has affected any traffic. */
  public boolean hasActed() {
    return messages + bytes + connections + packets(PacketCount::affected) > 0;
  }

  private long packets(ToLongFunction<PacketCount> column) {
    return links.stream().mapToLong(column).sum();
  }

  /** Returns the fields in JSON, with {@code links} only where packets were counted. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = Json.fields(this);
    fields.remove("links", List.of());
    return fields;
  }

  /** Returns a text such as {@code 1024 bytes}, {@code 12 of 40 packets} or {@code nothing}. */
  public String describe() {
    List<String> parts = new ArrayList<>();
    count(parts, messages, "message");
    count(parts, bytes, "byte");
    count(parts, connections, "connection attempt");
    count(parts, packets(PacketCount::seen), "packet");
    if (!links.isEmpty()) {
      parts.add(packets(PacketCount::affected) + " of " + parts.removeLast());
    }
    return parts.isEmpty() ? "nothing" : String.join(", ", parts);
  }

  private static void count(List<String> parts, long count, String noun) {
    if (count > 0) {
      parts.add(count + " " + noun + (count == 1 ? "" : "s"));
    }
  }
}
