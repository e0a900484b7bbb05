package io.mq.node.queue;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The topics that get a copy of each put into another one, their source. */
final class Subscribers {

  private final Map<String, Map<String, TopicQueue>> bySource = new LinkedHashMap<>();

  /** Returns the subscribers of a topic, which need not exist, in the order of their names. */
  Collection<TopicQueue> of(String source) {
    Map<String, TopicQueue> found = bySource.get(source);
    return found == null ? List.of() : found.values();
  }

  /** Adds a topic if it has a source. */
  void add(TopicQueue topic) {
    if (topic.source().isPresent()) {
      bySource.computeIfAbsent(topic.source().get(), _ -> new TreeMap<>()).put(topic.name(), topic);
    }
  }

  /** Removes a topic. Call this before its source changes. */
  void remove(TopicQueue topic) {
    if (topic.source().isPresent()) {
      Map<String, TopicQueue> others = bySource.get(topic.source().get());
      others.remove(topic.name());
      if (others.isEmpty()) {
        bySource.remove(topic.source().get());
      }
    }
  }
}
