package io.mq.node.server.api;

import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.node.queue.command.TopicSettings.Limits;
import io.mq.node.server.http.ApiException;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/** The settings of a topic as JSON. Stateless. */
final class SettingsJson {

  private static final String DELAY = "delayMillis";
  private static final String TIME_TO_LIVE = "timeToLiveMillis";
  private static final String LEASE = "leaseMillis";
  private static final String DEAD_LETTER_TOPIC = "deadLetterTopic";
  private static final String MAX_DELIVERIES = "maxDeliveries";
  private static final String MAX_MESSAGES = "maxMessages";
  private static final String MAX_BYTES = "maxBytes";
  private static final String DROPS_OLDEST = "dropsOldest";
  private static final String ORDERED = "ordered";
  private static final String DEDUPLICATION = "deduplication";
  private static final String ACCEPTS_EXPIRED = "acceptsExpired";
  private static final String SOURCE = "source";
  private static final String PUBLISHES_ONLY = "publishesOnly";
  private static final String KEEP_AGE = "deadLettersKeepAge";
  private static final String FAITHFUL_SEED = "faithfulSeed";
  private static final String ATTRIBUTES = "attributes";

  static final List<String> NAMES =
      List.of(
          DELAY,
          TIME_TO_LIVE,
          LEASE,
          DEAD_LETTER_TOPIC,
          MAX_DELIVERIES,
          MAX_MESSAGES,
          MAX_BYTES,
          DROPS_OLDEST,
          ORDERED,
          DEDUPLICATION,
          ACCEPTS_EXPIRED,
          SOURCE,
          PUBLISHES_ONLY,
          KEEP_AGE,
          FAITHFUL_SEED,
          ATTRIBUTES);

  static final long MAX_DELAY_MILLIS = 86_400_000;
  static final long MAX_TIME_TO_LIVE_MILLIS = Long.MAX_VALUE / 2;

  private static final int DEFAULT_DELIVERIES = 5;
  static final int MAX_MAX_DELIVERIES = 1_000;

  private SettingsJson() {}

  /** Returns {@code before} with the changes in a JSON object. */
  static TopicSettings read(JsonObject json, TopicSettings before)
      throws ApiException, JsonException {
    TopicSettings after = apply(json, before);
    // Only what the request turns on, so that the other settings can change in any order.
    if (json.truth(DROPS_OLDEST, false)
        && after.limits().messages() == 0
        && after.limits().bytes() == 0) {
      throw ApiException.badRequest(
          DROPS_OLDEST + " requires " + MAX_MESSAGES + " or " + MAX_BYTES);
    }
    if (json.truth(KEEP_AGE, false) && after.timeToLiveMillis() == 0) {
      throw ApiException.badRequest(KEEP_AGE + " requires " + TIME_TO_LIVE);
    }
    if (json.truth(ACCEPTS_EXPIRED, false) && after.ordered()) {
      throw ApiException.badRequest(
          ACCEPTS_EXPIRED + " has no effect on an ordered topic; leave it out");
    }
    if ((json.has(DELAY) || json.has(TIME_TO_LIVE)) && expiresWithin(after.delayMillis(), after)) {
      throw ApiException.badRequest(
          "every message would expire before its delay ends; make %s longer than %s"
              .formatted(TIME_TO_LIVE, DELAY));
    }
    if ((json.has(SOURCE) || json.has(PUBLISHES_ONLY))
        && after.source().isPresent()
        && after.publishesOnly()) {
      throw ApiException.badRequest(
          "a topic with publishesOnly would drop the copies from its source, because copies are not"
              + " copied again; choose one of the two settings");
    }
    return after;
  }

  /** Returns true if no consumer could get a message, whose time to live counts from its put. */
  static boolean expiresWithin(long delayMillis, TopicSettings settings) {
    return settings.timeToLiveMillis() > 0 && settings.timeToLiveMillis() <= delayMillis;
  }

  private static TopicSettings apply(JsonObject json, TopicSettings before)
      throws ApiException, JsonException {
    Limits limits = before.limits();
    return new TopicSettings(
        number(json, DELAY, 0, MAX_DELAY_MILLIS, before.delayMillis()),
        number(json, TIME_TO_LIVE, 0, MAX_TIME_TO_LIVE_MILLIS, before.timeToLiveMillis()),
        number(
            json,
            LEASE,
            V1Routes.MIN_LEASE_MILLIS,
            V1Routes.MAX_LEASE_MILLIS,
            before.leaseMillis()),
        deadLetters(json, before.deadLetters()),
        new Limits(
            number(json, MAX_MESSAGES, 0, Long.MAX_VALUE, limits.messages()),
            number(json, MAX_BYTES, 0, Long.MAX_VALUE, limits.bytes()),
            truth(json, DROPS_OLDEST, limits.dropsOldest())),
        truth(json, ORDERED, before.ordered()),
        deduplication(json, before.deduplication()),
        truth(json, ACCEPTS_EXPIRED, before.acceptsExpired()),
        source(json, before.source()),
        truth(json, PUBLISHES_ONLY, before.publishesOnly()),
        truth(json, KEEP_AGE, before.deadLettersKeepAge()),
        number(json, FAITHFUL_SEED, 0, Long.MAX_VALUE, before.faithfulSeed()),
        attributes(json, before.attributes()));
  }

  private static long number(JsonObject json, String name, long min, long max, long before)
      throws JsonException {
    return json.has(name) ? json.number(name, min, max) : before;
  }

  private static boolean truth(JsonObject json, String name, boolean before) throws JsonException {
    if (json.has(name) && !(json.fields().get(name) instanceof Boolean)) {
      throw json.wrong(name, "true or false");
    }
    return json.truth(name, before);
  }

  /** An empty topic name ends the rule. */
  private static Optional<DeadLetters> deadLetters(JsonObject json, Optional<DeadLetters> before)
      throws ApiException, JsonException {
    String topic =
        json.has(DEAD_LETTER_TOPIC)
            ? json.text(DEAD_LETTER_TOPIC)
            : before.map(DeadLetters::topic).orElse("");
    long deliveries =
        number(
            json,
            MAX_DELIVERIES,
            1,
            MAX_MAX_DELIVERIES,
            before.map(DeadLetters::afterDeliveries).orElse(DEFAULT_DELIVERIES));
    if (!topic.isEmpty()) {
      return Optional.of(new DeadLetters(Requests.topic(topic), (int) deliveries));
    }
    if (json.has(MAX_DELIVERIES)) {
      throw ApiException.badRequest(MAX_DELIVERIES + " requires " + DEAD_LETTER_TOPIC);
    }
    return Optional.empty();
  }

  /** An empty topic name ends the subscription. */
  private static Optional<String> source(JsonObject json, Optional<String> before)
      throws ApiException, JsonException {
    if (!json.has(SOURCE)) {
      return before;
    }
    String topic = json.text(SOURCE);
    return topic.isEmpty() ? Optional.empty() : Optional.of(Requests.topic(topic));
  }

  private static Deduplication deduplication(JsonObject json, Deduplication before)
      throws JsonException {
    if (!json.has(DEDUPLICATION)) {
      return before;
    }
    return switch (json.text(DEDUPLICATION)) {
      case "off" -> Deduplication.OFF;
      case "by_id" -> Deduplication.BY_ID;
      case "by_content" -> Deduplication.BY_CONTENT;
      default -> throw json.wrong(DEDUPLICATION, "off, by_id or by_content");
    };
  }

  /** Changes single attributes; null removes one. */
  private static SortedMap<String, String> attributes(
      JsonObject json, SortedMap<String, String> before) throws JsonException {
    TreeMap<String, String> attributes = new TreeMap<>(before);
    if (json.has(ATTRIBUTES)) {
      JsonObject changes = json.object(ATTRIBUTES);
      for (String name : changes.fields().keySet()) {
        if (changes.has(name)) {
          attributes.put(name, changes.text(name));
        } else {
          attributes.remove(name);
        }
      }
    }
    return attributes;
  }

  /** Writes the settings that differ from the default. */
  static void write(JsonGenerator out, TopicSettings settings) throws IOException {
    TopicSettings usual = TopicSettings.DEFAULT;
    out.writeStartObject();
    write(out, DELAY, settings.delayMillis(), usual.delayMillis());
    write(out, TIME_TO_LIVE, settings.timeToLiveMillis(), usual.timeToLiveMillis());
    write(out, LEASE, settings.leaseMillis(), usual.leaseMillis());
    if (settings.deadLetters().isPresent()) {
      out.writeStringProperty(DEAD_LETTER_TOPIC, settings.deadLetters().get().topic());
      out.writeNumberProperty(MAX_DELIVERIES, settings.deadLetters().get().afterDeliveries());
    }
    write(out, MAX_MESSAGES, settings.limits().messages(), 0);
    write(out, MAX_BYTES, settings.limits().bytes(), 0);
    write(out, DROPS_OLDEST, settings.limits().dropsOldest());
    write(out, ORDERED, settings.ordered());
    if (settings.deduplication() != Deduplication.OFF) {
      out.writeStringProperty(
          DEDUPLICATION, settings.deduplication().name().toLowerCase(Locale.ROOT));
    }
    write(out, ACCEPTS_EXPIRED, settings.acceptsExpired());
    if (settings.source().isPresent()) {
      out.writeStringProperty(SOURCE, settings.source().get());
    }
    write(out, PUBLISHES_ONLY, settings.publishesOnly());
    write(out, KEEP_AGE, settings.deadLettersKeepAge());
    write(out, FAITHFUL_SEED, settings.faithfulSeed(), 0);
    writeTexts(out, ATTRIBUTES, settings.attributes());
    out.writeEndObject();
  }

  private static void write(JsonGenerator out, String name, long value, long usual)
      throws IOException {
    if (value != usual) {
      out.writeNumberProperty(name, value);
    }
  }

  private static void write(JsonGenerator out, String name, boolean value) throws IOException {
    if (value) {
      out.writeBooleanProperty(name, true);
    }
  }

  /** Writes an object of texts, unless it is empty. */
  static void writeTexts(JsonGenerator out, String name, SortedMap<String, String> texts)
      throws IOException {
    if (texts.isEmpty()) {
      return;
    }
    out.writeObjectPropertyStart(name);
    for (Map.Entry<String, String> text : texts.entrySet()) {
      out.writeStringProperty(text.getKey(), text.getValue());
    }
    out.writeEndObject();
  }
}
