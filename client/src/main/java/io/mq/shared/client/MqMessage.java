package io.mq.shared.client;

import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A message as the handler of an {@link MqConsumer} gets it. */
public final class MqMessage {

  final String receipt;

  /** How many of its prefetched leases have expired. */
  final long lostLeases;

  /** About its size in memory. */
  final long size;

  private final long id;
  private final int attempt;
  private final byte[] bytes;
  private final Optional<String> group;
  private final Map<String, String> attributes;

  MqMessage(JsonObject json) throws IOException {
    this.receipt = json.text("receipt");
    this.id = json.number("id");
    this.attempt = (int) json.number("attempt");
    this.bytes = Replies.bytes(json);
    this.group = Optional.ofNullable(json.text("group", null));
    Map<String, String> texts = new HashMap<>();
    if (json.has("attributes")) {
      json.object("attributes")
          .fields()
          .forEach((name, value) -> texts.put(name, value.toString()));
    }
    this.attributes = Map.copyOf(texts);
    this.lostLeases = json.number("lostLeases", 0);
    this.size = bytes.length + (texts.isEmpty() ? 0L : texts.toString().length());
  }

  /** Returns the number of the message in its topic, which is the same at each delivery. */
  public long id() {
    return id;
  }

  /** Returns the number of this attempt. A lease that a consumer has returned is none. */
  public int attempt() {
    return attempt;
  }

  /**
   * Returns the body, decoded as UTF-8.
   *
   * @throws IllegalStateException if it is not UTF-8. A handler that got a changed text would
   *     succeed, and the original would be removed
   */
  public String text() {
    return decode(bytes)
        .orElseThrow(() ->
            new IllegalStateException("message " + id + " is not UTF-8; read it with bytes()"));
  }

  /** Returns the text of a body; empty if it is not UTF-8. */
  static Optional<String> decode(byte[] body) {
    String text = new String(body, StandardCharsets.UTF_8);
    boolean isIntact =
        text.indexOf(0xFFFD) < 0 || Arrays.equals(body, text.getBytes(StandardCharsets.UTF_8));
    return isIntact ? Optional.of(text) : Optional.empty();
  }

  /** Returns a copy of the body. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the group that the message was put with. */
  public Optional<String> group() {
    return group;
  }

  /** Returns the attributes that the message was put with. */
  public Map<String, String> attributes() {
    return attributes;
  }
}
