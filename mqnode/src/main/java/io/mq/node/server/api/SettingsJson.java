package io.mq.node.server.api;

import static io.mq.shared.config.TopicFields.ACCEPTS_EXPIRED;
import static io.mq.shared.config.TopicFields.ATTRIBUTES;
import static io.mq.shared.config.TopicFields.DEAD_LETTER_TOPIC;
import static io.mq.shared.config.TopicFields.DEDUPLICATION;
import static io.mq.shared.config.TopicFields.DELAY;
import static io.mq.shared.config.TopicFields.DROPS_OLDEST;
import static io.mq.shared.config.TopicFields.FAITHFUL_SEED;
import static io.mq.shared.config.TopicFields.KEEP_AGE;
import static io.mq.shared.config.TopicFields.LEASE;
import static io.mq.shared.config.TopicFields.MAX_BYTES;
import static io.mq.shared.config.TopicFields.MAX_DELIVERIES;
import static io.mq.shared.config.TopicFields.MAX_MESSAGES;
import static io.mq.shared.config.TopicFields.ORDERED;
import static io.mq.shared.config.TopicFields.PUBLISHES_ONLY;
import static io.mq.shared.config.TopicFields.SOURCE;
import static io.mq.shared.config.TopicFields.TIME_TO_LIVE;

import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.node.queue.command.TopicSettings.Limits;
import io.mq.node.server.http.ApiException;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/** Converts the settings of a topic to and from {@link TopicFields}. Stateless. */
final class SettingsJson {

  private SettingsJson() {}

  /** Returns {@code before} with the changes in a JSON object. */
  static TopicSettings read(JsonObject changes, TopicSettings before)
      throws ApiException, JsonException {
    JsonObject after = TopicFields.changed(fields(before), changes);
    int deliveries = (int) after.number(MAX_DELIVERIES);
    SortedMap<String, String> attributes = new TreeMap<>();
    after.object(ATTRIBUTES).fields().forEach((name, text) -> attributes.put(name, (String) text));
    return new TopicSettings(
        after.number(DELAY),
        after.number(TIME_TO_LIVE),
        after.number(LEASE),
        topic(after, DEAD_LETTER_TOPIC).map(topic -> new DeadLetters(topic, deliveries)),
        new Limits(
            after.number(MAX_MESSAGES), after.number(MAX_BYTES), after.truth(DROPS_OLDEST, false)),
        after.truth(ORDERED, false),
        Deduplication.valueOf(after.text(DEDUPLICATION).toUpperCase(Locale.ROOT)),
        after.truth(ACCEPTS_EXPIRED, false),
        topic(after, SOURCE),
        after.truth(PUBLISHES_ONLY, false),
        after.truth(KEEP_AGE, false),
        after.number(FAITHFUL_SEED),
        attributes);
  }

  private static Optional<String> topic(JsonObject settings, String field)
      throws ApiException, JsonException {
    String name = settings.text(field);
    return name.isEmpty() ? Optional.empty() : Optional.of(Requests.topic(name));
  }

  static boolean expiresWithin(long delayMillis, TopicSettings settings) {
    return TopicFields.expiresWithin(delayMillis, settings.timeToLiveMillis());
  }

  /** Writes the settings that differ from the default. */
  static void write(JsonGenerator out, TopicSettings settings) throws IOException {
    out.writeStartObject();
    Json.writeFields(out, fields(settings));
    out.writeEndObject();
  }

  /** Returns the settings that differ from the default, and all of a rule for dead letters. */
  private static Map<String, Object> fields(TopicSettings settings) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(DELAY, settings.delayMillis());
    fields.put(TIME_TO_LIVE, settings.timeToLiveMillis());
    fields.put(LEASE, settings.leaseMillis());
    settings
        .deadLetters()
        .ifPresent(rule -> {
          fields.put(DEAD_LETTER_TOPIC, rule.topic());
          fields.put(MAX_DELIVERIES, (long) rule.afterDeliveries());
        });
    fields.put(MAX_MESSAGES, settings.limits().messages());
    fields.put(MAX_BYTES, settings.limits().bytes());
    fields.put(DROPS_OLDEST, settings.limits().dropsOldest());
    fields.put(ORDERED, settings.ordered());
    fields.put(DEDUPLICATION, settings.deduplication().name().toLowerCase(Locale.ROOT));
    fields.put(ACCEPTS_EXPIRED, settings.acceptsExpired());
    fields.put(SOURCE, settings.source().orElse(""));
    fields.put(PUBLISHES_ONLY, settings.publishesOnly());
    fields.put(KEEP_AGE, settings.deadLettersKeepAge());
    fields.put(FAITHFUL_SEED, settings.faithfulSeed());
    fields.put(ATTRIBUTES, settings.attributes());
    fields
        .entrySet()
        .removeIf(field ->
            !field.getKey().equals(MAX_DELIVERIES)
                && field.getValue().equals(TopicFields.byDefault(field.getKey())));
    return fields;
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
