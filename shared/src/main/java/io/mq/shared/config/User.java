package io.mq.shared.config;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A user of the client port.
 *
 * @param name also the access key of signatures, and the common name of a client certificate
 * @param secret the bearer token and the secret key of signatures; empty if the user has only a
 *     certificate
 * @param previousSecret still accepted while clients change to {@code secret}
 * @param topics on which the user has each right: a name, or the beginning of names and a star
 */
public record User(
    String name,
    Optional<String> secret,
    Optional<String> previousSecret,
    Map<Right, List<String>> topics) {

  /** Copies the topics without duplicates, and gives every right a list. */
  public User {
    Map<Right, List<String>> all = new EnumMap<>(Right.class);
    for (Right right : Right.values()) {
      all.put(right, topics.getOrDefault(right, List.of()).stream().distinct().toList());
    }
    topics = Collections.unmodifiableMap(all);
  }

  /** Returns a user with all rights on all topics. */
  public static User withAllRights(String name, String secret) {
    Map<Right, List<String>> topics = new EnumMap<>(Right.class);
    for (Right right : Right.values()) {
      topics.put(right, List.of("*"));
    }
    return new User(name, Optional.of(secret), Optional.empty(), topics);
  }

  /** Returns true if the user has a right on a topic, which need not exist. */
  public boolean has(Right right, String topic) {
    for (String granted : topics.get(right)) {
      if (covers(granted, topic)) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if an entry of {@link #topics} includes a topic. */
  public static boolean covers(String granted, String topic) {
    return granted.endsWith("*")
        ? topic.regionMatches(0, granted, 0, granted.length() - 1)
        : topic.equals(granted);
  }

  /** Returns true if the user has any right on a topic. */
  public boolean sees(String topic) {
    return topics.keySet().stream().anyMatch(right -> has(right, topic));
  }

  /** Returns the secrets that are accepted, the current one first. */
  public List<String> secrets() {
    return Stream.concat(secret.stream(), previousSecret.stream()).toList();
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return name;
  }
}
