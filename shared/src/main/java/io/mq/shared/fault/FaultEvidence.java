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
 * @param messages 0 where only streams of bytes or packets are seen
 * @param bytes 0 where only messages or packets are counted
 * @param connections attempts to connect that were held back
 * @param doubt why traffic may have escaped the fault; empty if nothing suggests that
 * @param links the packets on each link that has carried some; empty outside a sandbox
 * @param missed the packets that the kernel dropped anywhere in the sandbox while the fault was
 *     active, because the switch was too slow
 */
public record FaultEvidence(
    long messages,
    long bytes,
    long connections,
    String doubt,
    List<PacketCount> links,
    long missed) {

  /** The evidence of a fault that has met no traffic. */
  public static final FaultEvidence NONE = new FaultEvidence(0, 0, 0, "");

  private static final int MAX_DESCRIBED_LINKS = 6;

  /** Creates the evidence of a network that sees no packets. */
  public FaultEvidence(long messages, long bytes, long connections, String doubt) {
    this(messages, bytes, connections, doubt, List.of(), 0);
  }

  /** Returns the evidence of packets. */
  public static FaultEvidence ofPackets(List<PacketCount> links, long missed) {
    return new FaultEvidence(0, 0, 0, "", links, missed);
  }

  /** Returns the evidence of one message. */
  public static FaultEvidence ofMessage(long bytes) {
    return new FaultEvidence(1, bytes, 0, "");
  }

  /**
   * Returns the sum of both, with the earlier doubt. Faults that are active together have missed
   * the same packets, so those do not add up.
   */
  public FaultEvidence plus(FaultEvidence other) {
    Map<String, PacketCount> sums = new TreeMap<>();
    links.forEach(count -> sums.merge(count.link(), count, PacketCount::plus));
    other.links.forEach(count -> sums.merge(count.link(), count, PacketCount::plus));
    return new FaultEvidence(
        messages + other.messages,
        bytes + other.bytes,
        connections + other.connections,
        doubt.isEmpty() ? other.doubt : doubt,
        List.copyOf(sums.values()),
        Math.max(missed, other.missed));
  }

  /** Returns true if the fault has affected any traffic. */
  public boolean hasActed() {
    return messages + bytes + connections + packets(PacketCount::affected) > 0;
  }

  private long packets(ToLongFunction<PacketCount> column) {
    return links.stream().mapToLong(column).sum();
  }

  /** Returns the fields in the admin API, without those of packets where they are empty. */
  Map<String, Object> fields() {
    Map<String, Object> fields = Json.fields(this);
    fields.remove("links", List.of());
    fields.remove("missed", 0L);
    return fields;
  }

  /**
   * Returns a text such as {@code 1024 bytes, 1 connection attempt}, {@code 3 of 9 packets (n1>n2 1
   * of 4, n2>n1 2 of 5)} or {@code nothing}.
   */
  public String describe() {
    List<String> parts = new ArrayList<>();
    count(parts, messages, "message");
    count(parts, bytes, "byte");
    count(parts, connections, "connection attempt");
    if (!links.isEmpty()) {
      parts.add(describePackets());
    }
    return (parts.isEmpty() ? "nothing" : String.join(", ", parts))
        + (missed == 0 ? "" : "; the switch was too slow for " + count(missed, "packet"));
  }

  private String describePackets() {
    List<String> each =
        new ArrayList<>(
            links.stream().limit(MAX_DESCRIBED_LINKS).map(PacketCount::describe).toList());
    count(each, links.size() - each.size(), "more link");
    return "%d of %s (%s)"
        .formatted(
            packets(PacketCount::affected),
            count(packets(PacketCount::seen), "packet"),
            String.join(", ", each));
  }

  private static void count(List<String> parts, long count, String noun) {
    if (count > 0) {
      parts.add(count(count, noun));
    }
  }

  private static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
