package io.mq.node.queue.command;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A message as a client puts it. Everything but its place in the queue stays in the log.
 *
 * @param group messages of one group are delivered in order, if the topic is ordered
 * @param deduplicationId marks repeats of the message, if the topic removes duplicates
 * @param delayMillis time until the first delivery; by default that of the topic
 * @param attributes free text for the consumers
 */
public record Message(
    Optional<String> group,
    Optional<String> deduplicationId,
    OptionalLong delayMillis,
    SortedMap<String, String> attributes,
    Body body) {

  /** Copies the attributes. */
  public Message {
    attributes =
        attributes.isEmpty()
            ? Collections.emptySortedMap()
            : Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
  }

  /** Returns a message that has nothing but a body. */
  public static Message of(Body body) {
    return new Message(
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        Collections.emptySortedMap(),
        body);
  }

  /** Returns true if the message has nothing but a body. */
  public boolean isPlain() {
    return group.isEmpty()
        && deduplicationId.isEmpty()
        && delayMillis.isEmpty()
        && attributes.isEmpty();
  }

  /** Returns the number of bytes of the body and all texts. */
  public int size() {
    int size = body.size() + bytes(group.orElse("")) + bytes(deduplicationId.orElse(""));
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      size += bytes(attribute.getKey()) + bytes(attribute.getValue());
    }
    return size;
  }

  private static int bytes(String text) {
    return text.isEmpty() ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
  }

  @Override
  public String toString() {
    if (isPlain()) {
      return body.toString();
    }
    StringBuilder text = new StringBuilder(body.toString());
    group.ifPresent(name -> text.append(" of group ").append(name));
    deduplicationId.ifPresent(id -> text.append(" with id ").append(id));
    delayMillis.ifPresent(millis -> text.append(" in ").append(millis).append(" ms"));
    return attributes.isEmpty() ? text.toString() : text + " " + attributes;
  }
}
