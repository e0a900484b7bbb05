package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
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
    return Collections.unmodifiableMap(topics);
  }

  /** The nodes check names and ranges. Only what YAML leaves open is decided here: the types. */
  private static Map<String, Object> settings(ConfigValue topic) throws ConfigException {
    Map<String, Object> settings = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> setting : topic.fields().entrySet()) {
      ConfigValue value = setting.getValue();
      settings.put(
          setting.getKey(),
          switch (setting.getKey()) {
            case "attributes" -> texts(value);
            case "deadLetterTopic", "source", "deduplication" -> value.scalar();
            default ->
                value.value() instanceof Boolean
                    ? value.value()
                    : value.wholeNumber().isPresent() ? value.wholeNumber().get() : value.scalar();
          });
    }
    return Collections.unmodifiableMap(settings);
  }

  private static Map<String, String> texts(ConfigValue object) throws ConfigException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each : object.fields().entrySet()) {
      texts.put(each.getKey(), each.getValue().scalar());
    }
    return Collections.unmodifiableMap(texts);
  }
}
