package io.mq.shared.check.raft;

import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;

/** A table by term or index, which forgets its lowest keys when it is full. */
final class Latest<V> {

  /** More terms than this do not pass between a cause and its effect. */
  static final int TERMS = 1_000;

  private final TreeMap<Long, V> values = new TreeMap<>();
  private final int capacity;

  Latest(int capacity) {
    this.capacity = capacity;
  }

  /** Returns the value that a key already has, or else gives it one. */
  Optional<V> putIfAbsent(long key, V value) {
    V known = values.get(key);
    if (known == null) {
      values.put(key, value);
      if (values.size() > capacity) {
        values.remove(values.firstKey());
      }
    }
    return Optional.ofNullable(known);
  }

  /** Returns the value of a key, which becomes {@code empty} if it has none yet. */
  V getOrAdd(long key, V empty) {
    return putIfAbsent(key, empty).orElse(empty);
  }

  Collection<V> below(long key) {
    return values.headMap(key, false).values();
  }

  Collection<V> above(long key) {
    return values.tailMap(key, false).values();
  }
}
