package io.mq.ctl.cluster;

import static io.mq.shared.config.TopicFields.ATTRIBUTES;
import static io.mq.shared.config.TopicFields.DEAD_LETTER_TOPIC;
import static io.mq.shared.config.TopicFields.MAX_DELIVERIES;
import static io.mq.shared.config.TopicFields.ORDERED;
import static io.mq.shared.config.TopicFields.SOURCE;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes what a cluster file changes in the topics of a cluster. As with {@code kubectl apply}, a
 * setting that the last file had and this one lacks returns to its default, and a setting that no
 * file has had stays. Pure.
 *
 * @param declared the topics of the file, with their settings
 * @param applied those of the last file; empty if unknown, as in a cluster of 0.12.0
 * @param existing the topics of the cluster
 */
record TopicChanges(
    Map<String, Map<String, Object>> declared,
    Optional<Map<String, Map<String, Object>>> applied,
    Map<String, Topic> existing) {

  /** A topic of the cluster, with the settings that differ from the default. */
  record Topic(Map<String, Object> settings, boolean isEmpty) {}

  private static final Topic NEW = new Topic(Map.of(), true);

  /**
   * Returns the settings to send for each topic that the file names or has lost.
   *
   * @throws ClusterException if a node would refuse any of them
   */
  Map<String, Map<String, Object>> byTopic() {
    Set<String> topics = new LinkedHashSet<>(declared.keySet());
    applied.orElse(Map.of()).keySet().stream().filter(existing::containsKey).forEach(topics::add);
    Map<String, Map<String, Object>> changes = new LinkedHashMap<>();
    for (String topic : topics) {
      changes.put(topic, changesOf(topic));
      check(topic, changes.get(topic));
    }
    return changes;
  }

  /** Returns the settings that the file has lost, which the topic has from the last file. */
  List<String> removedFrom(String topic) {
    Map<String, Object> current = existing.getOrDefault(topic, NEW).settings();
    return lastOf(topic).keySet().stream()
        .filter(name -> !declared.getOrDefault(topic, Map.of()).containsKey(name))
        .filter(name -> current.containsKey(name) || isImplied(topic, name))
        .toList();
  }

  private Map<String, Object> lastOf(String topic) {
    return applied.orElse(Map.of()).getOrDefault(topic, Map.of());
  }

  /** Sends defaults instead of nulls, which the nodes of earlier releases ignore. */
  private Map<String, Object> changesOf(String topic) {
    Map<String, Object> changes = new LinkedHashMap<>(declared.getOrDefault(topic, Map.of()));
    if (!existing.containsKey(topic)) {
      if (isImplied(topic, ORDERED)) {
        changes.putIfAbsent(ORDERED, true);
      }
      return changes;
    }
    List<String> removed = removedFrom(topic);
    for (String name : removed) {
      changes.put(name, isImplied(topic, name) ? true : TopicFields.byDefault(name));
    }
    if (removed.contains(MAX_DELIVERIES) && "".equals(changes.get(DEAD_LETTER_TOPIC))) {
      changes.remove(MAX_DELIVERIES); // It ends with its rule.
    }
    if (lastOf(topic).get(ATTRIBUTES) instanceof Map<?, ?> last) {
      Map<Object, Object> attributes = new LinkedHashMap<>();
      last.keySet().forEach(name -> attributes.put(name, null));
      attributes.putAll((Map<?, ?>) changes.getOrDefault(ATTRIBUTES, Map.of()));
      changes.put(ATTRIBUTES, attributes);
    }
    return changes;
  }

  private static boolean isImplied(String topic, String setting) {
    return setting.equals(ORDERED) && topic.endsWith(".fifo");
  }

  private void check(String name, Map<String, Object> changes) {
    Topic topic = existing.getOrDefault(name, NEW);
    JsonObject after;
    try {
      after = TopicFields.changed(topic.settings(), new JsonObject(changes));
    } catch (JsonException e) {
      throw refusal(name, e.getMessage());
    }
    for (String setting : List.of(SOURCE, DEAD_LETTER_TOPIC)) {
      String other = after.text(setting, "");
      if (!other.equals(topic.settings().getOrDefault(setting, "")) && !other.isEmpty()) {
        checkOther(name, setting, other);
      }
    }
    if (after.truth(ORDERED, false) != topic.settings().containsKey(ORDERED) && !topic.isEmpty()) {
      throw refusal(
          name, "only an empty topic can change " + ORDERED + "; take its messages first");
    }
    if (applied.isEmpty()) {
      requireDeclared(name, topic, changes);
    }
  }

  private void checkOther(String topic, String setting, String other) {
    if (other.equals(topic)) {
      throw refusal(topic, setting + " names the topic itself; name another topic");
    }
    if (!declared.containsKey(other) && !existing.containsKey(other)) {
      throw refusal(
          topic,
          setting + " names the topic " + other + ", which does not exist; add it to topics");
    }
  }

  /** Without the last file, a deleted line looks like a setting that no file has had. */
  private static void requireDeclared(String name, Topic topic, Map<String, Object> changes) {
    Map<String, Object> others = new LinkedHashMap<>(topic.settings());
    others
        .entrySet()
        .removeIf(setting ->
            changes.containsKey(setting.getKey())
                || isImplied(name, setting.getKey())
                || setting.getValue().equals(TopicFields.byDefault(setting.getKey())));
    others.remove(ATTRIBUTES); // SQS keeps its tags there.
    if (!others.isEmpty()) {
      throw refusal(
          name,
          ("it has %s, which the file lacks, and an earlier file may have set that. Add it to the"
                  + " file and run the command again; from then on, deleting it there removes it")
              .formatted(Json.write(others)));
    }
  }

  private static ClusterException refusal(String topic, String why) {
    return ClusterException.usage(
        "cannot set up topic %s: %s. No topic was changed.".formatted(topic, why));
  }
}
