package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads {@code topics}: a list of names, or an object with the settings for each name. */
final class TopicsSyntax implements Field.Syntax<Map<String, Map<String, Object>>> {

  private static final int MAX_TOPICS = 1_000;

  @Override
  public Map<String, Map<String, Object>> read(ConfigValue field) throws ConfigException {
    Map<String, Map<String, Object>> topics = new LinkedHashMap<>();
    if (field.value() instanceof List) {
      for (ConfigValue name : field.elements()) {
        topics.put(name.scalar(), Map.of());
      }
    } else {
      for (Map.Entry<String, ConfigValue> topic : field.fields().entrySet()) {
        Object value = topic.getValue().value();
        boolean isBare = value == null || value.equals("");
        topics.put(topic.getKey(), isBare ? Map.of() : settings(topic.getValue()));
      }
    }
    if (topics.size() > MAX_TOPICS) {
      throw field.wrong("expected at most " + MAX_TOPICS + " topics");
    }
    if (Stream.of("", ".", "..").anyMatch(topics::containsKey)) {
      throw field.wrong("the name of a topic must not be empty, . or ..");
    }
    for (String name : topics.keySet()) {
      if (!isName(name)) {
        throw new ConfigException(
            field.place()
                + "a name may have %d bytes, and no control characters; got %s"
                    .formatted(TopicFields.MAX_NAME_BYTES, JsonObject.describe(name)));
      }
    }
    return Collections.unmodifiableMap(topics);
  }

  private static boolean isName(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length <= TopicFields.MAX_NAME_BYTES
        && name.chars().noneMatch(Character::isISOControl);
  }

  /** The rules that involve several settings also depend on the cluster, and are checked later. */
  private static Map<String, Object> settings(ConfigValue topic) throws ConfigException {
    topic.requireOnly(TopicFields.NAMES);
    Map<String, Object> settings = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> setting : topic.fields().entrySet()) {
      Object value = typed(setting.getValue(), TopicFields.byDefault(setting.getKey()));
      try {
        TopicFields.checkValue(setting.getKey(), value);
      } catch (JsonException e) {
        throw new ConfigException(topic.place() + e.getMessage());
      }
      settings.put(setting.getKey(), value);
    }
    return Collections.unmodifiableMap(settings);
  }

  /** YAML leaves types open: 1.10 may be the name of a topic. */
  private static Object typed(ConfigValue value, Object example) throws ConfigException {
    if (example instanceof Map) {
      return texts(value);
    }
    if (example instanceof Long && value.wholeNumber().isPresent()) {
      return value.wholeNumber().get();
    }
    return example instanceof Boolean && value.value() instanceof Boolean
        ? value.value()
        : value.scalar();
  }

  private static Map<String, String> texts(ConfigValue object) throws ConfigException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each : object.fields().entrySet()) {
      texts.put(each.getKey(), each.getValue().scalar());
    }
    return Collections.unmodifiableMap(texts);
  }
}
